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
  log_probe_.stop();
  caller.stop();
  heartbeat_.stop();
  alarm.stop();
}

// The parts count ticks and not time. So a head that stood still blames nobody for that.
Task<void> HealthWatch::keep_ticking() {
  while (true) {
    DFS_AWAIT(sleep(head_.bus, kHealthTick));
    reach_.tick(kHealthTick);
    gateways.tick(kHealthTick);
    if (!is_recovering_()) log_probe_.tick(kHealthTick);
    alarm.tick(kHealthTick);
    pass_status_on();
  }
}

void HealthWatch::pass_status_on() {
  if (!head_.works()) {
    caller.tick(nullptr, kHealthTick);
    return heartbeat_.tick(nullptr, kHealthTick);
  }
  const Result<ClusterStatus> status = status_();
  if (!status) return;
  book.note(status->findings, kHealthTick);
  caller.tick(&*status, kHealthTick);
  heartbeat_.tick(&*status, kHealthTick);
}

SymptomList HealthWatch::add_to(ClusterStatus& status) const {
  SymptomList found = gateways.add_to(status);
  for (Symptom& symptom : log_probe_.symptoms()) found.push_back(std::move(symptom));
  for (NodeStatus& node : status.nodes) {
    node.unreached_by = reach_.witnesses_against(node.view.node);
    if (node.unreached_by.empty()) continue;
    found.push_back(
        {Ailment::node_unreachable, unreached_text(node), ToldAs::reason, node.view.node});
  }
  const auto add_failure = [&found](const std::string& name, const std::string& why) {
    if (why.empty()) return;
    found.push_back({.ailment = Ailment::webhook_fails,
                     .text = "the health " + name + " does not take a call: " + why,
                     .told_as = ToldAs::warning,
                     .subject = name});
  };
  add_failure("webhook", caller.failure());
  add_failure("heartbeat", heartbeat_.failure());
  return found;
}

}  // namespace dfs
