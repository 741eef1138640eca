#include "actors/monitor/health/own_reports.h"

#include "messages/clocks.h"

namespace dfs {

SymptomList symptoms_in(const GatewayCondition& condition, int64_t now_ms) {
  SymptomList found;
  const int64_t ends_ms = condition.certificate_ends_ms;
  if (ends_ms > 0 && ends_ms <= now_ms) {
    found.push_back({.ailment = Ailment::certificate_ended,
                     .text = "has a certificate that has ended, so clients refuse it",
                     .age_ms = static_cast<uint64_t>(now_ms - ends_ms)});
  } else if (ends_ms > 0 && ends_ms < now_ms + kEndingSoonMs) {
    // ClusterStatus::endings has the warning.
    found.push_back({Ailment::certificate_ends,
                     "has a certificate that ends in " + span_text(ends_ms - now_ms),
                     ToldAs::finding_only});
  }
  if (!condition.certificate_trouble.empty()) {
    found.push_back({Ailment::certificate_unloadable,
                     "cannot load its new certificate: " + condition.certificate_trouble,
                     ToldAs::warning});
  }
  // A full port keeps the probe out too.
  if (!condition.overload.empty()) {
    found.push_back({Ailment::gateway_refuses, "lets new connections wait: " + condition.overload});
  } else if (!condition.probe_failure.empty()) {
    found.push_back({Ailment::probe_fails, "fails its probe: " + condition.probe_failure});
  }
  if (condition.lacks_memory) {
    found.push_back({Ailment::gateway_refuses,
                     "lets uploads wait, because others use all its memory for them",
                     ToldAs::warning});
  }
  return found;
}

SymptomList symptoms_in(const NodeStatus& node) {
  SymptomList found;
  const auto add = [&](Ailment ailment, const char* verdict, const std::string& why) {
    if (why.empty() || node.view.state != NodeState::up) return;
    const std::string server = "the server of storage/" + std::to_string(node.view.node);
    found.push_back({ailment, server + verdict + why.substr(0, kTroubleBytesMax), ToldAs::reason,
                     node.view.node});
  };
  add(Ailment::door_closed, " has a closed door: ", node.heartbeat.closed_door);
  add(Ailment::probe_fails, " fails its probe: ", node.heartbeat.probe_failure);
  return found;
}

}  // namespace dfs
