#include "actors/replica/service.h"

#include <algorithm>

#include "messages/cluster/local_reads.h"
#include "messages/ticket.h"

namespace dfs {

namespace {

using std::chrono::milliseconds;

constexpr uint32_t kAskAgainMs = 20;

uint32_t rounded_up_ms(Duration age) {
  const int64_t ms = std::chrono::ceil<milliseconds>(age).count();
  return static_cast<uint32_t>(std::clamp<int64_t>(ms, 0, UINT32_MAX));
}

}  // namespace

bool Service::reads_locally(const Envelope& request) const {
  return request.header.to == kLocalMonitor && is_local_read(request.header.type) && opened &&
         founded();
}

// The actor has judged the ticket. The cluster's own requests have none, and may take all places.
Result<FairShares::Seat> Service::seat_for(const Envelope& request) {
  const std::string& shown = request.header.ticket;
  if (shown.empty()) return FairShares::Seat();
  const auto find_user = [&shown] {
    const Result<Ticket> ticket = unverified_ticket(shown);
    return ticket ? ticket->user : std::string();
  };
  const std::optional<FairShares::Seat> seat = service_shares_.join_queue(
      service_replica_.waiting(), service_replica_.waiting_max(), find_user);
  if (seat) return *seat;
  return Error{Code::busy, "many requests are waiting already; ask again shortly", {}, kAskAgainMs};
}

// Other reads may use the leader's memory, so they never wait on a follower.
void Service::when_readable(const Envelope& request, std::function<void(Result<void>)> go) {
  const Result<FairShares::Seat> seat = seat_for(request);
  if (!seat) return go(seat.error());
  if (*seat)
    go = [held = *seat, inner = std::move(go)](Result<void> may) { inner(std::move(may)); };
  if (reads_locally(request)) return service_replica_.read_anywhere(std::move(go));
  serving() ? service_replica_.read(std::move(go)) : go(not_serving());
}

Error Service::not_serving() const {
  if (!opened) {
    return {Code::unavailable,
            "this head is starting: it reads its log; ask again in a moment",
            {},
            10 * kAskAgainMs};
  }
  if (service_replica_.leader() == service_replica_.id()) {
    return {
        Code::unavailable, "this head was just elected; ask again in a moment", {}, kAskAgainMs};
  }
  const std::string leader = service_replica_.leader_address();
  if (leader.empty()) {
    return {Code::not_leader,
            "no head leads at the moment: they elect one, or too few of them are in contact; ask "
            "again in a moment",
            {},
            2 * kAskAgainMs};
  }
  return {Code::not_leader,
          service_bus_.address() + " does not lead, " + leader + " does",
          {{"leader", leader}}};
}

// Of what this member's rows say now.
Result<Freshness> Service::freshness_now() const {
  const std::optional<Duration> age =
      opened && founded() ? service_replica_.staleness() : std::nullopt;
  if (!age) {
    return Error{Code::unavailable,
                 "this head has not caught up with the others yet; ask again, or ask another",
                 {},
                 10 * kAskAgainMs};
  }
  return Freshness{*age > Duration::zero(), rounded_up_ms(*age), service_replica_.applied()};
}

void Service::change(const Envelope& envelope) {
  change_with(envelope, envelope.header.type, envelope.body);
}

void Service::change_with(const Envelope& envelope, Type type, std::string body) {
  propose_for(
      envelope, type, std::move(body),
      [this](const Envelope& origin, const Result<Outcome>& outcome) { answer(origin, outcome); });
}

void Service::propose_encoded(Type type, std::string body,
                              std::function<void(Result<Outcome>)> done) {
  Command entry;
  entry.type = type;
  entry.body = std::move(body);
  service_replica_.propose(std::move(entry),
                           [this, in = reigns, done = std::move(done)](auto outcome) {
                             if (in == reigns) done(std::move(outcome));
                           });
}

Command Service::command_for(const Header& request, Type type, std::string body) const {
  Command command;
  command.type = type;
  command.body = std::move(body);
  command.client = request.request != 0 ? request.from : std::string();
  command.request = request.request;
  command.trace = request.trace;
  stamp(command);
  return command;
}

std::optional<Outcome> Service::remembered(const Envelope& envelope) const {
  return service_replica_.remembered(command_for(envelope.header, envelope.header.type, {}));
}

void Service::propose_for(const Envelope& envelope, Type type, std::string body, Proposed done) {
  const Result<FairShares::Seat> seat = seat_for(envelope);
  if (!seat) return done(origin_of(envelope), seat.error());
  service_replica_.propose(command_for(envelope.header, type, std::move(body)),
                           [origin = origin_of(envelope), done = std::move(done), held = *seat](
                               const Result<Outcome>& outcome) { done(origin, outcome); });
}

void Service::refuse(const Envelope& request, Error error) {
  const bool unreadable = error.code == Code::corrupt || error.code == Code::io_error;
  if (unreadable && service_replica_.passes_reads_on()) {
    error = {Code::unavailable,
             "the table of this head is damaged, and another head takes over; ask again",
             {},
             5 * kAskAgainMs};
  }
  refused(request, error);
  if (request.header.request == 0) return;
  // The broker follows no advice that is older than what it knows.
  if (error.code == Code::not_leader) {
    error.cause["term"] = std::to_string(service_replica_.term());
  }
  (void)service_bus_.reply(reply_to(request, error));
}

void Service::answer(const Envelope& request, const Result<Outcome>& outcome) {
  if (!outcome) return refuse(request, outcome.error());
  if (outcome->type == Type::Error) {
    const auto error = decode<ErrorReply>(outcome->body);
    if (error) refused(request, error->to_error());
  }
  if (request.header.request == 0) return;
  Envelope reply = reply_to(request, ErrorReply());
  reply.header.type = outcome->type;
  reply.body = outcome->body;
  (void)service_bus_.reply(std::move(reply));
}

}  // namespace dfs
