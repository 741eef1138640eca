#include "actors/targets/target_machine.h"

namespace dfs::lock {

namespace {

constexpr char kTargetKey = 't';

std::string target_key(const TargetName& target) {
  return kTargetKey + target.name + target.path;
}

Result<TargetRow> target_row(Rows& rows, const TargetName& target) {
  DFS_VALUE(auto row, rows.get<TargetRow>(target_key(target)));
  return row.value_or(TargetRow());
}

}  // namespace

// After a step back of the clock, a dead sender must not keep the target for that long.
Result<bool> may_hold_target(Rows& rows, const KeepTarget& command, int64_t now_ms) {
  DFS_VALUE(const TargetRow row, target_row(rows, command.target));
  if (row.sender == command.sender) return true;
  const bool is_over = now_ms >= row.until_ms || row.until_ms > now_ms + 2 * kTargetLeaseMs;
  return is_over && !command.releases;
}

Result<TargetHeld> keep_target(PendingRows& rows, const KeepTarget& command) {
  DFS_VALUE(const bool may_hold, may_hold_target(rows, command, rows.time_ms()));
  if (!may_hold) return TargetHeld();
  DFS_VALUE(TargetRow row, target_row(rows, command.target));
  if (row.sender == command.sender && command.place.entry != 0) row.place = command.place;
  row.sender = command.sender;
  row.until_ms = command.releases ? 0 : rows.time_ms() + kTargetLeaseMs;
  rows.put(target_key(command.target), row);
  return TargetHeld{!command.releases, std::move(row.place)};
}

}  // namespace dfs::lock
