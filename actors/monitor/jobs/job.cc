#include "actors/monitor/jobs/job.h"

#include <algorithm>

namespace dfs {

namespace {
constexpr Duration kGateLooks = std::chrono::milliseconds(100);  // for a pause or a limit to end
}  // namespace

TaskRow settings_of(Table& table, const JobKind& kind) {
  const auto row = Rows(table).get<TaskRow>(keys::task(kind.id));
  return row ? row->value_or(TaskRow()) : TaskRow();
}

Task<bool> JobGate::pass(uint64_t bytes, std::function<bool()> is_given_up) {
  while (true) {
    if (is_given_up && is_given_up()) co_return false;
    const TaskRow row = settings_of(head_.table, kind_);
    const std::chrono::duration<double> since = head_.bus.now() - paid_at_;
    paid_at_ = head_.bus.now();
    const auto limit = static_cast<double>(row.bytes_per_second);
    owed_bytes_ =
        row.bytes_per_second == 0 ? 0 : std::max(0.0, owed_bytes_ - since.count() * limit);
    if (!row.paused && owed_bytes_ <= 0) break;
    const std::chrono::duration<double> left(row.paused ? 1 : std::min(1.0, owed_bytes_ / limit));
    const Duration wait = std::chrono::ceil<std::chrono::milliseconds>(left);
    DFS_AWAIT(sleep(head_.bus, std::min(wait, kGateLooks)));
  }
  owed_bytes_ = static_cast<double>(bytes);
  bytes_done_ += bytes;
  co_return true;
}

std::vector<JobLane> pool_lanes(const ClusterView& cluster) {
  std::vector<JobLane> lanes;
  lanes.reserve(cluster.map().pools.size());
  for (const PoolView& pool : cluster.map().pools) lanes.push_back(pool.id);
  return lanes;
}

}  // namespace dfs
