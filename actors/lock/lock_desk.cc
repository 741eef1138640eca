#include "actors/lock/lock_desk.h"

#include "messages/reasons.h"

namespace dfs::lock {

bool LockDesk::receive(const Envelope& envelope) {
  return serve_if_among<AcquireLock, AwaitLock, RenewLocks, ReleaseLock, BreakLock, ListLocks>(
      service_, *this, envelope);
}

// A service token reaches no further here than with files.
Result<LockService::Asker> LockDesk::locker_of(const Envelope& envelope, const LockTarget* target,
                                               bool changes) {
  using Asker = LockService::Asker;
  if (envelope.header.ticket.empty() && !host_.needs_ticket()) return Asker{{}, true};
  auto ticket = tickets_.asker_of(envelope);
  if (!ticket) return std::move(ticket).error();
  if (!ticket->below.empty()) DFS_CHECK(host_.check_anchor(ticket->session, ticket->below));
  const LockTarget own{ticket->below.empty() ? "/" : ticket->below, true, 0, UINT64_MAX};
  const bool outside = target != nullptr && !covers(own, *target);
  if (outside || (changes && ticket->read_only)) {
    audit_.deny(envelope, ticket->user, "a lock");
    return Error{Code::denied,
                 outside ? "this token is not for that path" : "this token is for reading only",
                 {{"reason", reason::kToken}}};
  }
  return Asker{ticket->user, ticket->role == Role::admin && ticket->below.empty()};
}

// A service token ends what it could have taken, and no other lock of its user.
Result<LockService::Asker> LockDesk::ender_of(const Envelope& envelope, LockId lock) {
  const LockRow* const row = machine_.locks().find(lock);
  if (row == nullptr) return locker_of(envelope, nullptr, false);
  return locker_of(envelope, &row->target, row->mode == LockMode::exclusive);
}

void LockDesk::on(const Envelope& envelope, const AcquireLock& request) {
  const bool everything = request.target.path == "/" && request.target.subtree;
  const bool changes = (request.mode == LockMode::exclusive || everything) && !request.ask_only;
  const auto asker = locker_of(envelope, &request.target, changes);
  if (!asker) return service_.refuse(envelope, asker.error());
  if (changes && everything && !asker->may_all) {
    audit_.deny(envelope, asker->user, "a lock on everything");
    return service_.refuse(envelope, Error{Code::denied,
                                           "only administrators lock everything there is",
                                           {{"reason", reason::kRole}}});
  }
  locks_.on(envelope, request, *asker);
}

void LockDesk::on(const Envelope& envelope, const AwaitLock& request) {
  const auto asker = locker_of(envelope, nullptr, false);
  if (!asker) return service_.refuse(envelope, asker.error());
  locks_.on(envelope, request, *asker);
}

void LockDesk::on(const Envelope& envelope, const RenewLocks& request) {
  const auto asker = locker_of(envelope, nullptr, false);
  if (!asker) return service_.refuse(envelope, asker.error());
  locks_.on(envelope, request, *asker);
}

void LockDesk::on(const Envelope& envelope, const ReleaseLock& request) {
  const auto asker = ender_of(envelope, request.lock);
  if (!asker) return service_.refuse(envelope, asker.error());
  locks_.on(envelope, request, *asker);
}

void LockDesk::on(const Envelope& envelope, const BreakLock& request) {
  const auto asker = ender_of(envelope, request.lock);
  if (!asker) return service_.refuse(envelope, asker.error());
  locks_.on(envelope, request, *asker);
}

void LockDesk::on(const Envelope& envelope, const ListLocks& request) {
  const LockTarget below{request.below.empty() ? "/" : request.below, true, 0, UINT64_MAX};
  const auto asker = locker_of(envelope, &below, false);
  if (!asker) return service_.refuse(envelope, asker.error());
  locks_.on(envelope, request, *asker);
}

}  // namespace dfs::lock
