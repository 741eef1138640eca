#include "actors/monitor/health/heartbeat_caller.h"

namespace dfs {

void HeartbeatCaller::tick(const ClusterStatus* status, Duration step) {
  led_ = status == nullptr ? Duration::zero() : led_ + step;
  if (status == nullptr || !head_.settings.send_heartbeat) {
    due_ = {};
    return failure_.clear();
  }
  // A new leader counts each silence from 0, so it may not see yet what is wrong.
  if (led_ <= head_.settings.patience() || led_ < due_ || scope_.size() != 0 ||
      status->troubled_files.counting || has_loud_problem(*status))
    return;
  due_ = led_ + kPeriod;
  scope_.spawn(call());
}

Task<void> HeartbeatCaller::call() {
  const Result<void> sent = DFS_AWAIT(call_outside(head_.bus, head_.settings.send_heartbeat, ""));
  failure_ = sent ? "" : sent.error().text;
  if (!sent) due_ = std::min(due_, led_ + kPeriod / 6);
}

}  // namespace dfs
