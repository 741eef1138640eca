#include "actors/mount/heads/once_only.h"

namespace dfs::mount {

namespace {
constexpr Duration kNewTicketPause = std::chrono::seconds(1);
}

Note OnceOnly::sending(const SentNote& sent) {
  Note note = session_.notebook.write(sent);
  if (sent.cause == 0) return note;
  causes_[sent.cause] = {std::move(note)};
  return {};
}

void OnceOnly::keep(const OutcomeNote& outcome) {
  if (outcome.cause != 0) causes_[outcome.cause] = {session_.notebook.write(outcome), true};
}

void OnceOnly::applied(Cause cause, const InodesChanged& reply) {
  if (cause != 0) keep({cause, Blob{sparse_bytes_of(reply)}});
}

void OnceOnly::forget_call(Cause call) {
  origins_.erase(call);
  for (uint8_t step = 0; step <= static_cast<uint8_t>(kLastCallStep); ++step) {
    forget(cause_of(call, static_cast<CallStep>(step)));
  }
}

uint64_t OnceOnly::copied_by(Cause cause) const {
  return decode<OutcomeNote>(causes_.at(cause).note.text())->copied;
}

bool OnceOnly::was_applied(Cause cause) const {
  const auto found = causes_.find(cause);
  return found != causes_.end() && found->second.applied;
}

std::optional<InodesChanged> OnceOnly::reply_to(Cause cause) const {
  if (!was_applied(cause)) return std::nullopt;
  return *decode<InodesChanged>(decode<OutcomeNote>(causes_.at(cause).note.text())->reply.bytes);
}

std::optional<ChangeOrigin> OnceOnly::origin_of(Cause cause) const {
  const auto found = causes_.find(cause);
  if (found != causes_.end() && found->second.origin.writer != 0) return found->second.origin;
  const auto begun = origins_.find(call_behind(cause));
  return begun == origins_.end() ? std::nullopt : std::optional(begun->second);
}

void OnceOnly::inherit() {
  for (auto& outcome : session_.notebook.inherit<OutcomeNote>()) {
    causes_[outcome.value.cause] = {std::move(outcome.note), true};
  }
  unsettled_ = session_.notebook.inherit<SentNote>();
  for (const auto& sent : unsettled_) {
    if (sent.value.cause != 0) causes_.try_emplace(sent.value.cause);
  }
}

// A change that fails has had no effect. Its cause then makes it anew.
template <Request R>
Task<void> OnceOnly::repeat(SentNote sent) {
  Result<R> request = decode<R>(sent.request.bytes);
  if (request && causes_.contains(sent.cause)) causes_[sent.cause].origin = request->as.origin;
  while (request) {
    if constexpr (std::is_same_v<R, CommitWrites>) {
      if (std::chrono::milliseconds(bus_.wall_ms() - sent.sent_ms) >= kRemembered) {
        request->version = std::min(request->version, settling_.version_of(request->file.in));
      }
      if (request->version != UINT64_MAX) in_doubt_.insert(sent.cause);
    }
    const Result<typename R::Reply> reply =
        DFS_AWAIT(session_.ask(*request, kRemembered, sent.number));
    if constexpr (std::is_same_v<R, SetFileLock>) {
      if (reply && reply->lease.kind == LeaseKind::locks) settling_.granted(reply->lease);
    } else {
      if (reply && causes_.contains(sent.cause)) applied(sent.cause, *reply);
    }
    if (reply.code() == Code::login_needed) {
      DFS_AWAIT(sleep(bus_, kNewTicketPause));
    } else if (!is_retryable(reply.code()) || reply.code() == Code::stale_map) {
      break;
    }
  }
}

Task<void> OnceOnly::settle(Settling settling) {
  using Repeat = Task<void> (OnceOnly::*)(SentNote);
  static const std::map<Type, Repeat> kRepeats = {
      {Type::MakeInode, &OnceOnly::repeat<MakeInode>},
      {Type::AddName, &OnceOnly::repeat<AddName>},
      {Type::RemoveName, &OnceOnly::repeat<RemoveName>},
      {Type::MoveName, &OnceOnly::repeat<MoveName>},
      {Type::ChangeInode, &OnceOnly::repeat<ChangeInode>},
      {Type::ChangeXattr, &OnceOnly::repeat<ChangeXattr>},
      {Type::CommitWrites, &OnceOnly::repeat<CommitWrites>},
      {Type::SetFileLock, &OnceOnly::repeat<SetFileLock>}};
  settling_ = std::move(settling);
  for (Inherited<SentNote>& sent : unsettled_) {
    const Cause cause = sent.value.cause;
    DFS_AWAIT((this->*kRepeats.at(sent.value.type))(std::move(sent.value)));
    // A commit in doubt stays noted, so that a later successor knows of the doubt too.
    const auto known = causes_.find(cause);
    if (known != causes_.end() && !known->second.applied && is_in_doubt(cause)) {
      known->second.note = std::move(sent.note);
    }
    sent.note = {};
  }
  unsettled_.clear();
}

}  // namespace dfs::mount
