#include "actors/monitor/vault/lag_watch.h"

#include "actors/monitor/rows/probe_entry.h"
#include "actors/monitor/vault/commands.h"

namespace dfs {

namespace {

constexpr Duration kLagLook = std::chrono::milliseconds(500);
constexpr size_t kLagReadBytes = 64 * 1024;

}  // namespace

Task<Result<LogEntries>> read_entries(Replica* replica, LogIndex from, size_t bytes_max) {
  Completion<Result<LogEntries>> reading;
  replica->read_log(from, bytes_max, reading.fire());
  Result<LogEntries> entries = co_await reading;
  co_return entries;
}

void LagWatch::begin() {
  if (scope_.size() == 0) scope_.spawn(run());
}

Task<void> LagWatch::run() {
  while (true) {
    const Result<void> looked = DFS_AWAIT(look());
    if (looked.code() == Code::not_found) break;
    DFS_AWAIT(sleep(head_.bus, kLagLook));
  }
  point_ = seen_ = 0;
  changed_ms_.reset();
}

Task<Result<void>> LagWatch::look() {
  Rows rows(head_.table);
  DFS_CO_VALUE(const VaultRow vault, require_vault(rows));
  if (vault.role != VaultRole::writer) co_return no_vault();
  const VaultPoint& point = vault.point;
  if (std::exchange(point_, point.index) != point.index) {
    seen_ = point.index;
    changed_ms_.reset();
  }
  if (changed_ms_ || seen_ == head_.replica.applied()) co_return Result<void>();
  DFS_CO_VALUE(const auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  noticed_ = head_.bus.now();
  if (point.index == 0) changed_ms_ = settings.begun_ms;
  while (!changed_ms_ && seen_ < head_.replica.applied()) {
    const Result<LogEntries> read =
        DFS_AWAIT(read_entries(&head_.replica, seen_ + 1, kLagReadBytes));
    if (!read) {
      changed_ms_ = std::max(point.time_ms, settings.begun_ms);
      break;
    }
    const auto is_change = [](const auto& entry) {
      return !is_progress_of_vault(entry->type) && entry->type != ProbeLog::kType;
    };
    const auto change = std::ranges::find_if(*read, is_change);
    if (change != read->end()) changed_ms_ = (*change)->time_ms;
    seen_ = read->back()->index;
  }
  co_return Result<void>();
}

bool LagWatch::has_seen_all_after(LogIndex point) const {
  return point == point_ && !changed_ms_ && seen_ == head_.replica.applied();
}

uint64_t LagWatch::age_ms() const {
  if (!changed_ms_) return 0;
  const int64_t watched_ms = (head_.bus.now() - noticed_) / std::chrono::milliseconds(1);
  return static_cast<uint64_t>(
      std::max({head_.replica.time_ms() - *changed_ms_, watched_ms, int64_t{1}}));
}

}  // namespace dfs
