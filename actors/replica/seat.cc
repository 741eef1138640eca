#include "actors/replica/seat.h"

#include <algorithm>

namespace dfs {

void ReplicaSeat::take(Identity self, std::string endpoint, std::string broker) {
  DFS_ASSERT(phase_ == Phase::created && self.member != 0);
  phase_ = Phase::opening;
  self_ = std::move(self);
  endpoint_ = std::move(endpoint);
  broker_ = std::move(broker);
  group_ = self_.cluster + "/" + tools_.settings.group;
  if (self_.incarnation != 0) group_ += "/" + std::to_string(self_.incarnation);
}

void ReplicaSeat::fail(const Error& why) {
  phase_ = Phase::failed;
  failure_ = why;
}

void ReplicaSeat::send_messages() const {
  for (raft::Message& message : core_->take_messages()) {
    tools_.peers.send(std::move(message), core_->members());
  }
}

Result<void> ReplicaSeat::refusal() const {
  if (phase_ == Phase::failed) {
    return {Code::io_error, "this head has stopped: " + failure_.text};
  }
  if (phase_ == Phase::closing || phase_ == Phase::closed || leaving_) {
    return {Code::stopping, "this replica is shutting down; ask another"};
  }
  if (phase_ != Phase::open) {
    return {Code::unavailable, "this replica is still reading its log; ask again"};
  }
  if (leading_term_ != 0) return {};
  if (core_->role() != raft::Role::leader) return not_leader();
  return Error{Code::unavailable, "this head was elected just now; ask again shortly", {}, 20};
}

Error ReplicaSeat::not_leader() const {
  Error error{Code::not_leader, "this head does not lead", {{"group", group_}}};
  const MemberId leader = core_ ? core_->leader() : 0;
  if (leader != 0 && leader != id()) {
    error.cause["leader"] = tools_.peers.address(leader);
    error.text += "; " + error.cause["leader"] + " does";
  } else {
    error.text += ", and no other is known to; ask again shortly";
    error.retry_after_ms = 50;
  }
  return error;
}

Member ReplicaSeat::placed(const Member& logged) const {
  if (logged.id != id()) return tools_.peers.placed(logged);
  return {logged.id, endpoint_, broker_, logged.uuid, logged.standing};
}

bool ReplicaSeat::has_moved(const Member& logged) const {
  if (logged.id != id()) return tools_.peers.has_moved(logged);
  return logged.endpoint != endpoint_ || logged.broker != broker_;
}

bool ReplicaSeat::in_contact(MemberId member) const {
  const auto found = core_->progress().find(member);
  if (found == core_->progress().end() || !found->second.heard) return false;
  return found->second.contact + tools_.settings.election_max > now();
}

bool ReplicaSeat::others_vote() const {
  return std::any_of(
      core_->members().members.begin(), core_->members().members.end(),
      [&](const Member& m) { return m.id != id() && m.standing != Standing::learner; });
}

bool ReplicaSeat::has_stand_in() const {
  if (core_->role() != raft::Role::leader) return others_vote();
  return std::any_of(core_->progress().begin(), core_->progress().end(), [&](const auto& other) {
    return core_->quorum().contains(other.first) && in_contact(other.first) &&
           other.second.room.damaged.empty();
  });
}

}  // namespace dfs
