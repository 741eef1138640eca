// How the members of a group reach each other.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/raft/raft.h"
#include "broker/bus.h"

namespace dfs {

class Peers {
 public:
  // `name`: of the group without its cluster; the members are the actors "<name>/<member>".
  Peers(Bus& bus, std::string name) : bus_(bus), name_(std::move(name)) {}

  std::string address(MemberId member) const { return name_ + "/" + std::to_string(member); }
  // The member as the log has it, with the addresses that it has told since.
  Member placed(const Member& logged) const;
  bool has_moved(const Member& logged) const { return move_of(logged) != nullptr; }
  // These addresses hold until the log has others than `logged`.
  void moved(const Member& logged, std::string endpoint, std::string broker);
  void forget_moves_in(const ChangeMembers& members);
  // The endpoint of the member, or else the link on which it was heard last; empty when there is
  // neither.
  Link link(MemberId member, const ChangeMembers& members) const;
  void heard(const raft::Message& message, const Link& link);

  // May be lost: the core makes up for it. Fills in `sent_us`.
  void send(raft::Message message, const ChangeMembers& members);
  void send(MemberId to, Envelope envelope, const ChangeMembers& members);
  // How long a message that just arrived was on its way, at most. Nothing when that is unknown.
  std::optional<Duration> age_of(const AppendEntries& message) const;

 private:
  struct Heard {
    Link link;
    uint64_t clock_us = 0;  // the member's steady clock in its last reply
    Instant clock_at;       // when that reply arrived
  };
  struct Move {
    Member from;
    std::string endpoint;
    std::string broker;
    bool starts_at(const Member& logged) const {
      return logged.id == from.id && logged.endpoint == from.endpoint &&
             logged.broker == from.broker;
    }
  };
  const Move* move_of(const Member& logged) const;
  uint64_t clock_us() const;
  uint64_t clock_us_of(MemberId member) const;

  Bus& bus_;
  const std::string name_;
  std::map<MemberId, Heard> heard_;
  std::map<MemberId, Move> moves_;
};

// What the group of a message of the core is, and the message. Nothing for other types; `malformed`
// when it does not decode.
Result<std::optional<raft::Message>> consensus_message(const Envelope& envelope);
const std::string& group_of(const raft::Message& message);
MemberId sender_of(const raft::Message& message);

}  // namespace dfs
