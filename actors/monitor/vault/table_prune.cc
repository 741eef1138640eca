#include "actors/monitor/vault/table_prune.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/predecessor_rows.h"

namespace dfs {

namespace {

constexpr size_t kTableKeysAtOnce = 1000;  // are deleted together
constexpr Duration kClockStepsIgnored = std::chrono::hours(24);
constexpr int64_t kBucketTickMs = 1000;  // a bucket tells whole seconds

// The clocks of the heads may be ahead now, or may have been behind when they dated the point.
bool is_young_in_bucket(const JudgedPoint& point, std::optional<int64_t> bucket_ms,
                        int64_t keep_ms) {
  const int64_t written_ms = point.written_ms.value_or(point.name.time_ms);
  return bucket_ms && written_ms > *bucket_ms + kBucketTickMs - keep_ms;
}

}  // namespace

Task<Result<void>> TablePrune::run() {
  if (!inspection_.deletes()) co_return Result<void>();
  Rows rows(head_.table);
  DFS_CO_VALUE(const VaultPoint kept, first_kept_point(rows));
  const JudgedPoint floor = newest_old_point(kept);
  if (floor.base == 0) co_return Result<void>();
  DFS_AWAIT_OK(forget_points_before(floor.name));
  DFS_AWAIT_OK(remove_points_before(floor.name));
  if (!inspection_.deletes()) co_return Result<void>();
  floor_ = floor;
  if (floor_.name.writer != inspection_.open.row.writer) co_return Result<void>();
  co_return DFS_AWAIT(remove_heads());
}

// It stays, because it has the state at the beginning of the kept time. So it must not be lost.
// A younger point is never the floor: a former leader may still write one before it.
JudgedPoint TablePrune::newest_old_point(const VaultPoint& kept) {
  if (head_.replica.doubts_time()) {
    inspection_.found.refusal = "the heads doubt their clocks, so they delete nothing";
    return {};
  }
  const VaultSettingsRow& settings = inspection_.open.settings;
  const auto keep_ms = static_cast<int64_t>(settings.keep_ms);
  const int64_t old_ms = head_.replica.steady_ms(kClockStepsIgnored) - keep_ms;
  // After a late restore all points are old, and the newest one may be the work of an attacker.
  if (old_ms < settings.begun_ms || is_restore_young(keep_ms)) return {};
  JudgedPoint newest;
  for (const JudgedPoint& point : points_) {
    if (point.name.time_ms > old_ms || is_young_in_bucket(point, inspection_.bucket_ms, keep_ms))
      break;
    if (point.name > kept) break;  // a healing may need the points so far
    if (point.base != 0) newest = point;
  }
  return newest;
}

// By the clock of the bucket, a restore or a resume is as old as the first point of its timeline.
bool TablePrune::is_restore_young(int64_t keep_ms) const {
  const std::string& cause = inspection_.open.proof.origin.cause;
  if (!inspection_.bucket_ms || (cause != kTimelineOfRestore && cause != kTimelineOfResume))
    return false;
  const auto first = std::ranges::find(points_, inspection_.open.row.writer,
                                       [](const JudgedPoint& each) { return each.name.writer; });
  return first == points_.end() || is_young_in_bucket(*first, inspection_.bucket_ms, keep_ms);
}

// This comes first, or the next check would miss these points.
Task<Result<void>> TablePrune::forget_points_before(VaultPoint floor) {
  const NoteChecked note{.token = inspection_.open.settings.token, .floor = floor};
  while (true) {
    DFS_CO_VALUE(const auto oldest, Rows(head_.table).first_keys(std::string(keys::kOwnPoints), 1));
    if (oldest.empty() || keys::own_point_in(oldest.front()) >= floor) co_return Result<void>();
    DFS_AWAIT_OK(apply_command(head_, note));
  }
}

Task<Result<void>> TablePrune::remove_points_before(VaultPoint floor) {
  for (auto point = points_.begin(); point->name < floor && inspection_.deletes();) {
    std::vector<std::string> names;
    for (; point->name < floor && names.size() < kTableKeysAtOnce; ++point) {
      if (point->is_listed || !point->is_lost) names.push_back(vault::point_name(point->name));
    }
    DFS_AWAIT_OK(inspection_.confirm_lead());
    DFS_AWAIT_OK(inspection_.remove(std::move(names)));
  }
  co_return Result<void>();
}

// A later point never has an earlier base, because the log has each base before a point names it.
Task<Result<void>> TablePrune::remove_heads() {
  const std::string end = vault::name_before({floor_.name.writer, floor_.base + 1});
  NameCursor names(inspection_, vault::kHeads);
  std::vector<std::string> needless;
  for (bool has_ended = false; !has_ended && inspection_.deletes();) {
    DFS_AWAIT_VALUE(const auto name, names.next());
    has_ended = !name || *name > end;
    if (const auto key = has_ended ? std::nullopt : vault::parse_table_name(*name)) {
      const bool is_of_floor =
          key->is_base && key->writer == floor_.name.writer && key->index == floor_.base;
      if (!is_of_floor) needless.push_back(*name);
    }
    if (needless.empty() || (!has_ended && needless.size() < kTableKeysAtOnce)) continue;
    DFS_AWAIT_OK(inspection_.confirm_lead());
    DFS_AWAIT_OK(inspection_.remove(std::exchange(needless, {})));
  }
  co_return Result<void>();
}

}  // namespace dfs
