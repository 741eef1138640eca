#include "actors/replica/peers.h"

#include <algorithm>

#include "actors/replica/log/log_record.h"

namespace dfs {

namespace {

constexpr Duration kMicrosecond = std::chrono::microseconds(1);
constexpr size_t kHeardMax = 64;  // links remembered; anyone may claim to be a member

template <Message M>
Envelope pack(const M& message) {
  if constexpr (std::is_same_v<M, AppendEntries>) {
    return envelope_of(message, {}, Payload::of(encode_entries(message.entries)));
  } else {
    return envelope_of(message);
  }
}

template <Message M>
Result<std::optional<raft::Message>> unpack(const Envelope& envelope) {
  auto message = decode<M>(envelope.body);
  if (!message) return std::move(message).error();
  if constexpr (std::is_same_v<M, AppendEntries>) {
    auto entries = decode_entries(envelope.payload.view());
    if (!entries) return std::move(entries).error();
    message->entries = std::move(*entries);
  }
  return std::optional<raft::Message>(std::move(*message));
}

}  // namespace

const Peers::Move* Peers::move_of(const Member& logged) const {
  const auto move = moves_.find(logged.id);
  return move != moves_.end() && move->second.starts_at(logged) ? &move->second : nullptr;
}

Member Peers::placed(const Member& logged) const {
  Member member = logged;
  if (const Move* move = move_of(logged)) {
    member.endpoint = move->endpoint;
    member.broker = move->broker;
  }
  return member;
}

void Peers::moved(const Member& logged, std::string endpoint, std::string broker) {
  moves_.erase(logged.id);
  if (endpoint == logged.endpoint && broker == logged.broker) return;
  moves_.emplace(logged.id, Move{logged, std::move(endpoint), std::move(broker)});
}

// Else a member that returns to its old address would be looked for at the one in between.
void Peers::forget_moves_in(const ChangeMembers& members) {
  std::erase_if(moves_, [&](const auto& move) {
    return std::none_of(members.members.begin(), members.members.end(),
                        [&](const Member& logged) { return move.second.starts_at(logged); });
  });
}

Link Peers::link(MemberId member, const ChangeMembers& members) const {
  for (const Member& known : members.members) {
    if (known.id != member) continue;
    if (const Move* move = move_of(known)) return move->endpoint;
    if (!known.endpoint.empty()) return known.endpoint;
  }
  const auto heard = heard_.find(member);
  return heard == heard_.end() ? Link() : heard->second.link;
}

void Peers::heard(const raft::Message& message, const Link& link) {
  const MemberId member = sender_of(message);
  if (heard_.size() >= kHeardMax && !heard_.contains(member)) heard_.erase(heard_.begin());
  heard_[member].link = link;
  if (const auto* reply = std::get_if<AppendEntriesReply>(&message)) {
    heard_[member] = {link, reply->sent_us, bus_.now()};
  }
}

uint64_t Peers::clock_us() const {
  return static_cast<uint64_t>(bus_.now().time_since_epoch() / kMicrosecond);
}

// What the member's clock shows by now, at least. It may run 10 % slow, and ours 10 % fast.
uint64_t Peers::clock_us_of(MemberId member) const {
  const auto heard = heard_.find(member);
  if (heard == heard_.end() || heard->second.clock_us == 0) return 0;
  const Duration passed = (bus_.now() - heard->second.clock_at) / 5 * 4;
  return heard->second.clock_us + static_cast<uint64_t>(passed / kMicrosecond);
}

// A time in the future stems from before this machine started again.
std::optional<Duration> Peers::age_of(const AppendEntries& message) const {
  const uint64_t now_us = clock_us();
  if (message.sent_us == 0 || message.sent_us > now_us) return std::nullopt;
  return static_cast<int64_t>(now_us - message.sent_us) * kMicrosecond;
}

void Peers::send(raft::Message message, const ChangeMembers& members) {
  const MemberId to = std::visit([](const auto& m) { return m.to; }, message);
  if (auto* append = std::get_if<AppendEntries>(&message)) append->sent_us = clock_us_of(to);
  if (auto* reply = std::get_if<AppendEntriesReply>(&message)) reply->sent_us = clock_us();
  send(to, std::visit([](const auto& m) { return pack(m); }, message), members);
}

void Peers::send(MemberId to, Envelope envelope, const ChangeMembers& members) {
  // On the leader's own connection, an answer also carries the ACK of TCP.
  const auto heard = heard_.find(to);
  const bool answers = envelope.header.type == AppendEntriesReply::kType && heard != heard_.end();
  const Link link = answers ? heard->second.link : this->link(to, members);
  if (link.empty()) return;
  envelope.header.to = address(to);
  (void)bus_.send(link, std::move(envelope));
}

Result<std::optional<raft::Message>> consensus_message(const Envelope& envelope) {
  switch (envelope.header.type) {
    case Type::RequestVote:
      return unpack<RequestVote>(envelope);
    case Type::RequestVoteReply:
      return unpack<RequestVoteReply>(envelope);
    case Type::AppendEntries:
      return unpack<AppendEntries>(envelope);
    case Type::AppendEntriesReply:
      return unpack<AppendEntriesReply>(envelope);
    case Type::InstallSnapshot:
      return unpack<InstallSnapshot>(envelope);
    case Type::TimeoutNow:
      return unpack<TimeoutNow>(envelope);
    default:
      return std::optional<raft::Message>();
  }
}

const std::string& group_of(const raft::Message& message) {
  return std::visit([](const auto& m) -> const std::string& { return m.group; }, message);
}

MemberId sender_of(const raft::Message& message) {
  return std::visit([](const auto& m) { return m.from; }, message);
}

}  // namespace dfs
