#include "actors/archive/keepers.h"

#include <algorithm>

namespace dfs::archive {

namespace {

bool is_up(const NodeView* node) {
  return node->state == NodeState::up;
}

std::vector<const NodeView*> choose_among(const ClusterMap& map, const std::set<NodeId>& failing,
                                          bool only_up) {
  std::vector<const NodeView*> chosen;
  const auto add = [&](const auto& fits) {
    for (const NodeView& node : map.nodes) {
      const bool taken = std::ranges::contains(chosen, &node);
      if (chosen.size() < kCopies && !taken && fits(node)) chosen.push_back(&node);
    }
  };
  const auto is_good = [&](const NodeView& node) {
    return node.standing == NodeStanding::in && !failing.contains(node.node) &&
           (is_up(&node) || !only_up);
  };
  add([&](const NodeView& node) {
    return is_good(node) && !std::ranges::contains(chosen, node.host, &NodeView::host);
  });
  add(is_good);
  add([](const NodeView& node) { return is_up(&node); });
  return chosen;
}

}  // namespace

std::vector<NodeId> choose_keepers(const ClusterMap& map, const std::set<NodeId>& failing) {
  std::vector<const NodeView*> chosen = choose_among(map, failing, false);
  if (std::ranges::none_of(chosen, is_up)) chosen = choose_among(map, failing, true);
  std::vector<NodeId> nodes;
  for (const NodeView* node : chosen) nodes.push_back(node->node);
  return nodes;
}

}  // namespace dfs::archive
