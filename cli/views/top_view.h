// What `top` shows: nodes, heads and tasks, and how fast things go between two looks. Pure.
#pragma once

#include <string>
#include <vector>

#include "broker/bus.h"
#include "messages/cluster.h"
#include "messages/tasks.h"

namespace dfs::cli {

// What was known at a moment.
struct Look {
  ClusterStatus status;
  std::vector<TaskView> tasks;
  Instant taken;
};

struct NodeRates {
  uint64_t written = 0;  // bytes per second
  uint64_t read = 0;
};

struct ClusterRates {
  double changes = 0;            // entries of the monitor's log per second
  std::vector<NodeRates> nodes;  // in the order of the later look
};
// A node that started anew in between, or was not heard of again, has none.
ClusterRates rates_between(const Look& before, const Look& now);

enum class TopOrder : uint8_t { node, full, written, read, jobs };
inline constexpr TopOrder kTopOrders[] = {TopOrder::node, TopOrder::full, TopOrder::written,
                                          TopOrder::read, TopOrder::jobs};
const char* name_of(TopOrder order);

// Lines for a person, the busiest nodes first unless they are ordered by number. `nodes_max` of
// them; how many more there are is said.
std::vector<std::string> top_lines(const Look& now, const ClusterRates& rates, TopOrder order,
                                   size_t nodes_max);
std::string top_json(const Look& now, const ClusterRates& rates);

}  // namespace dfs::cli
