#include "actors/monitor/cluster/node_clones.h"

#include <algorithm>

#include "messages/agents.h"

namespace dfs {

namespace {

constexpr Duration kClaimForgotten = std::chrono::seconds(30);
constexpr uint32_t kJoinAgainMs = 20;

// Without the key, which changes with the setting data-encryption.
std::string_view address_in(std::string_view endpoint) {
  return endpoint.substr(0, endpoint.find('#'));
}

Error cloned_node(const NodeView& original) {
  const std::string number = std::to_string(original.node);
  return Error{Code::denied,
               "this data directory is a copy of that of storage/" + number + ", which runs at " +
                   std::string(address_in(original.endpoint)) + " on host " + original.host +
                   "; to make a cloned machine a new node, empty its data directories and start "
                   "it again",
               {{"node", number}, {"reason", kClone}}};
}

Error join_again(const NodeView& node) {
  return Error{Code::busy,
               "storage/" + std::to_string(node.node) + " may still run at its old address",
               {},
               kJoinAgainMs};
}

}  // namespace

Result<void> NodeClones::check(const Join& request, const ClusterMap& map) {
  const auto node = std::find_if(map.nodes.begin(), map.nodes.end(),
                                 [&](const NodeView& each) { return each.uuid == request.uuid; });
  if (request.boot == 0 || node == map.nodes.end() || node->state != NodeState::up ||
      address_in(node->endpoint) == address_in(request.endpoint)) {
    return {};
  }
  const Instant now = bus_.now();
  std::erase_if(claims_, [&](const auto& old) { return now - old.second.asked > kClaimForgotten; });
  const Claimant who{node->node, request.boot};
  if (!claims_.contains(who)) {
    if (claims_.size() >= kClaimsMax) return join_again(*node);
    claims_[who].since = now;
    scope_.spawn(knock(who, node->endpoint));
  }
  Claim& claim = claims_.at(who);
  claim.asked = now;
  if (beats_on(who, claim)) return cloned_node(*node);
  if (!claim.vacant && now - claim.since < patience_) return join_again(*node);
  claims_.erase(who);
  return {};
}

// One new heartbeat may be the last of a process that has ended since; two are not.
bool NodeClones::beats_on(const Claimant& who, Claim& claim) const {
  const Heartbeat* const last = members_.last(who.first);
  if (last == nullptr || last->boot == who.second) return false;
  if (last->boot == claim.boot) return last->sequence >= claim.sequence + 2;
  claim.boot = last->boot;
  claim.sequence = last->sequence;
  return false;
}

// Spares a node that was only restarted on another port the wait for silence.
Task<void> NodeClones::knock(Claimant who, Link endpoint) {
  const std::string address = "storage/" + std::to_string(who.first);
  CallOptions options;
  options.deadline = patience_;
  const Result<Answer<Ping>> answer =
      DFS_AWAIT(calls_.call<Ping>(endpoint, address, Ping(), std::move(options)));
  const auto claim = claims_.find(who);
  if (claim == claims_.end()) co_return;
  claim->second.vacant =
      answer ? answer->message.actor != address : answer.code() == Code::unavailable;
}

}  // namespace dfs
