// The points whose tables a leader has loaded. Listings and restores share them.
#pragma once

#include <map>
#include <memory>

#include "actors/monitor/vault/point_table.h"
#include "messages/cluster/vault_restore.h"

namespace dfs::retrieval {

// `not_found` if the bucket has none that fits.
Task<Result<VaultPoint>> choose_point(OpenVault open, PointChoice choice);
// Whether the bucket still has the point.
Task<Result<void>> confirm_point(OpenVault open, VaultPoint point);
std::string point_text(const VaultPoint& point);

class LoadedPoint {
 public:
  LoadedPoint(const Leadership& head, Disk& disk) : bus_(head.bus), table_(head, disk) {}

  // As PointTable::read(), but several flows may call. Such a flow must end only with the cache.
  template <class Work>
  Task<std::invoke_result_t<Work&, Table&>> read(Work work) {
    while (std::exchange(is_read_, true)) DFS_AWAIT(freed_.wait());
    auto outcome = DFS_AWAIT(table_.read(std::move(work)));
    is_read_ = false;
    used_ = bus_.now();
    freed_.notify();
    co_return outcome;
  }

  // No node gave some objects when the point was written.
  bool lacks_objects() const { return lacks_objects_; }

 private:
  friend class PointCache;

  Bus& bus_;
  PointTable table_;
  std::optional<Result<void>> loaded_;
  bool lacks_objects_ = false;
  bool is_read_ = false;
  Signal freed_;
  Instant used_ = {};
};

class PointCache {
 public:
  static constexpr size_t kTablesMax = kRunningRestoresMax + 2;
  static constexpr Duration kIdleMax = std::chrono::minutes(5);

  PointCache(const Leadership& head, Disk& disk) : head_(head), disk_(disk), timer_(head.bus) {}

  // Errors as PointTable::load(); `busy`.
  Task<Result<std::shared_ptr<LoadedPoint>>> load(OpenVault open, VaultPoint point);
  void stop();

 private:
  void drop_idle(Duration idle);

  const Leadership& head_;
  Disk& disk_;
  std::map<VaultPoint, std::shared_ptr<LoadedPoint>> tables_;
  JobTimer timer_;
};

}  // namespace dfs::retrieval
