#include "actors/accounts/ticket_desk.h"

#include <algorithm>
#include <iterator>
#include <string_view>

#include "actors/accounts/machine/operations.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

// A head, a storage node or an agent: the broker passes these addresses on only from whoever proved
// to be that. One that has not joined yet has no number.
bool is_of_cluster(const std::string& from) {
  constexpr std::string_view kKinds[] = {"monitor/", "lock/", "head/", "storage/", "agent/"};
  return std::any_of(std::begin(kKinds), std::end(kKinds),
                     [&](std::string_view kind) { return from.starts_with(kind); });
}

}  // namespace

bool TicketDesk::receive(const Envelope& envelope) {
  return serve_if_among<GetTicketKeys, RotateTicketKey>(service_, *this, envelope);
}

// Keys are no secret, but who was revoked is nobody's business. The monitors ask when they start.
void TicketDesk::on(const Envelope& envelope, const GetTicketKeys& request) {
  if (refused_outsider(envelope)) return;
  service_.read(envelope, request,
                [](Rows& rows, const GetTicketKeys&) { return ticket_keys(rows); });
}

void TicketDesk::on(const Envelope& envelope, const RotateTicketKey& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return service_.refuse(envelope, admin.error());
  const SignKeys pair = make_sign_keys(settings_.random_bytes(kSeedBytes));
  AddTicketKey command;
  command.secret.bytes = pair.secret;
  command.verify_key.bytes = pair.verify_key;
  command.at_once = request.at_once;
  command.origin = {admin->user, source_of(envelope.header)};
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& origin, const Result<Outcome>& o) { service_.answer(origin, o); });
}

Result<Ticket> TicketDesk::asker_of(const Envelope& envelope, bool may_be_first) {
  auto judged = judge_.judge(envelope.header.ticket, replica_.time_ms(), may_be_first);
  if (judged) return **judged;
  const auto reason = judged.error().cause.find("reason");
  audit_.deny(envelope, {}, reason == judged.error().cause.end() ? "ticket" : reason->second);
  return std::move(judged).error();
}

Result<Ticket> TicketDesk::admin_of(const Envelope& envelope) {
  auto asker = asker_of(envelope);
  if (!asker) return asker;
  // Whoever manages users could give themselves every other right.
  const bool whole = asker->below.empty() && !asker->read_only;
  if (asker->role == Role::admin && whole) return asker;
  audit_.deny(envelope, asker->user, "an administrator's request");
  return Error{Code::denied, "only administrators may do that", {{"reason", reason::kRole}}};
}

std::optional<Ticket> TicketDesk::ended_ticket_of(const Envelope& envelope) {
  const auto judged = judge_.judge(envelope.header.ticket, replica_.time_ms(), true);
  if (judged) return std::nullopt;
  const auto why = judged.error().cause.find("reason");
  if (why == judged.error().cause.end() || why->second != reason::kRevoked) return std::nullopt;
  Result<Ticket> ticket = unverified_ticket(envelope.header.ticket);
  if (!ticket) return std::nullopt;
  return std::move(*ticket);
}

// What is for the cluster itself, and for administrators who look at the same.
bool TicketDesk::refused_outsider(const Envelope& envelope) {
  if (is_of_cluster(envelope.header.from)) return false;
  if (!service_.serving()) {
    service_.refuse(envelope, service_.not_serving());
    return true;
  }
  const auto admin = admin_of(envelope);
  if (!admin) service_.refuse(envelope, admin.error());
  return !admin;
}

void TicketDesk::learn_tickets() {
  Rows rows(table_);
  auto keys = ticket_keys(rows);
  if (!keys) return command_failed("reading the ticket keys", keys.error());
  keys_ = std::move(*keys);
  judge_.learn(keys_.cluster, keys_.version, keys_.keys, keys_.revoked);
}

void TicketDesk::publish_tickets() {
  if (stopping_ || !service_.serving()) return;
  bus_.cancel(publish_timer_);
  publish_timer_ = bus_.after(settings_.publish_period, [this] { publish_tickets(); });
  bus_.publish(kTicketsTopic, envelope_of(keys_));
}

void TicketDesk::refresh() {
  learn_tickets();
  publish_tickets();
}

void TicketDesk::reset() {
  cancel_timer();
  publish_timer_ = 0;
  judge_ = TicketJudge();
  keys_ = TicketKeys();
}

}  // namespace dfs::lock
