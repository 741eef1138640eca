#include "actors/common/node_probe.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr size_t kNeighbours = 2;
constexpr uint32_t kMissesOfUnreached = 3;  // the period that runs counts too
constexpr uint64_t kRoundsPerKnock = 5;
constexpr Duration kPongWithin = std::chrono::seconds(5);

std::string door_of(const Link& endpoint) {
  return endpoint.substr(0, endpoint.find('#'));
}

}  // namespace

std::vector<NodeView> neighbours_of(const ClusterMap& map, NodeId self) {
  const auto own = std::ranges::find(map.nodes, self, &NodeView::node);
  if (own == map.nodes.end()) return {};
  const auto place = static_cast<size_t>(own - map.nodes.begin());
  std::vector<NodeView> found;
  for (const bool on_own_host : {false, true}) {
    for (size_t step = 1; step < map.nodes.size() && found.size() < kNeighbours; ++step) {
      const NodeView& node = map.nodes[(place + step) % map.nodes.size()];
      if (node.state == NodeState::up && (node.host == own->host) == on_own_host) {
        found.push_back(node);
      }
    }
  }
  return found;
}

void NodeProbe::begin() {
  if (scope_.size() == 0) scope_.spawn(keep_probing());
}

void NodeProbe::stop() {
  scope_.clear();
  nodes_.clear();
  knocking_ = false;
}

std::vector<NodeId> NodeProbe::unreached() const {
  std::vector<NodeId> found;
  for (const auto& [node, probed] : nodes_) {
    if (probed.misses >= kMissesOfUnreached || probed.closed) found.push_back(node);
  }
  return found;
}

// It counts periods and not time, so a pause of this process accuses nobody.
Task<void> NodeProbe::keep_probing() {
  for (uint64_t round = 1;; ++round) {
    DFS_AWAIT(sleep(bus_, kPeriod));
    probe(round);
  }
}

void NodeProbe::probe(uint64_t round) {
  std::map<NodeId, Probed> present;
  for (const NodeView& node : targets_()) {
    const auto known = nodes_.find(node.node);
    const bool is_same = known != nodes_.end() && known->second.endpoint == node.endpoint;
    present[node.node] = is_same ? known->second : Probed{node.endpoint};
  }
  nodes_ = std::move(present);
  std::map<NodeId, std::string> doors;
  for (auto& [node, probed] : nodes_) {
    ++probed.misses;
    if (!std::exchange(probed.asking, true)) scope_.spawn(ping(node, probed.endpoint));
    const bool is_due = probed.closed || round % kRoundsPerKnock == 0;
    if (is_due && doors.size() < kExaminedPortsMax) doors[node] = door_of(probed.endpoint);
  }
  if (knocker_ && !knocking_ && !doors.empty()) scope_.spawn(knock(std::move(doors)));
}

Task<void> NodeProbe::ping(NodeId node, Link endpoint) {
  const std::string address = "storage/" + std::to_string(node);
  CallOptions options;
  options.deadline = kPongWithin;
  const Result<Answer<Ping>> answer = DFS_AWAIT(calls_.call(endpoint, address, Ping(), options));
  const auto probed = nodes_.find(node);
  if (probed == nodes_.end() || probed->second.endpoint != endpoint) co_return;
  probed->second.asking = false;
  if (answer && answer->message.actor == address) probed->second.misses = 0;
}

Task<void> NodeProbe::knock(std::map<NodeId, std::string> doors) {
  ExamineMachine request;
  for (const auto& [node, door] : doors) request.endpoints.push_back(door);
  const auto facts = std::make_shared<MachineFacts>();
  const std::function<void()> work = [facts, request, knocker = knocker_] {
    *facts = knocker(request);
  };
  knocking_ = true;
  (void)DFS_AWAIT(run(bus_, work));
  knocking_ = false;
  for (const auto& [node, door] : doors) {
    const auto probed = nodes_.find(node);
    if (probed == nodes_.end() || door_of(probed->second.endpoint) != door) continue;
    probed->second.closed = std::ranges::contains(facts->closed, door);
  }
}

}  // namespace dfs
