#include "actors/monitor/health/health_watch.h"

namespace dfs {

namespace {

constexpr Duration kHealthTick = std::chrono::seconds(1);
constexpr size_t kWitnessesNamed = 3;

std::string unreached_text(const NodeStatus& node) {
  std::string witnesses;
  for (size_t i = 0; i < std::min(node.unreached_by.size(), kWitnessesNamed); ++i) {
    witnesses += (i == 0 ? "" : ", ") + node.unreached_by[i];
  }
  const std::string& endpoint = node.view.endpoint;
  return "storage/" + std::to_string(node.view.node) + " sends heartbeats, but " + witnesses +
         " cannot reach it at " + endpoint.substr(0, endpoint.find('#')) +
         ": open that port in the firewall, or correct its setting advertise";
}

}  // namespace

void HealthWatch::begin() {
  if (head_.settings.unreachable_after == Duration::zero()) return;
  alarm.begin();
  reach_.begin();
  scope_.spawn(keep_ticking());
}

void HealthWatch::stop() {
  scope_.clear();
  reach_.stop();
  caller.stop();
  alarm.stop();
}

// The parts count ticks and not time. So a head that stood still blames nobody for that.
Task<void> HealthWatch::keep_ticking() {
  while (true) {
    DFS_AWAIT(sleep(head_.bus, kHealthTick));
    reach_.tick(kHealthTick);
    gateways.tick(kHealthTick);
    alarm.tick(kHealthTick);
    caller.tick(kHealthTick);
  }
}

std::vector<std::string> HealthWatch::add_to(ClusterStatus& status) const {
  std::vector<std::string> reasons = gateways.add_to(status);
  for (NodeStatus& node : status.nodes) {
    node.unreached_by = reach_.witnesses_against(node.view.node);
    if (!node.unreached_by.empty()) reasons.push_back(unreached_text(node));
  }
  if (!caller.failure().empty()) {
    status.warnings.push_back("the health webhook does not take a call: " + caller.failure());
  }
  return reasons;
}

}  // namespace dfs
