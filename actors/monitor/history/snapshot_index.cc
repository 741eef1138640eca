#include "actors/monitor/history/snapshot_index.h"

#include <algorithm>

#include "messages/doors/rights.h"

namespace dfs {

namespace {

constexpr const char* kDeletedSnapshots = "snapshot-gone/";

std::string numbered(std::string prefix, uint64_t number) {
  append_u64(prefix, number);
  return prefix;
}

std::string by_top(Ino directory) {
  return numbered("snapshot-top/", directory);
}

std::string by_way(Ino directory) {
  return numbered("snapshot-way/", directory);
}

std::string by_snapshot_path(const std::string& path) {
  return "snapshot-path" + path + '\0';
}

std::vector<std::string> index_keys(const Snapshot& snapshot) {
  const SnapshotRow& row = snapshot.row;
  std::vector<std::string> all = {by_top(row.ino), by_way(row.ino), by_snapshot_path(row.path)};
  for (const Ino above : row.way) all.push_back(by_way(above));
  for (std::string& key : all) append_u64(key, snapshot.index);
  return all;
}

Result<std::vector<LogIndex>> entries_in(Rows& rows, const std::string& prefix, EntrySpan span = {},
                                         size_t limit = SIZE_MAX) {
  std::vector<LogIndex> found;
  if (span.from >= span.until) return found;
  DFS_CHECK(
      rows.scan(numbered(prefix, span.from), numbered(prefix, span.until), [&](auto key, auto) {
        found.push_back(read_u64(key, prefix.size()));
        return found.size() < limit;
      }));
  return found;
}

}  // namespace

void index_snapshot(VersionedRows& rows, const Snapshot& snapshot) {
  if (!snapshot.row.indexed) return;
  for (const std::string& key : index_keys(snapshot)) rows.put(key, MarkRow());
}

void unindex_snapshot(VersionedRows& rows, const Snapshot& snapshot) {
  if (!snapshot.row.indexed) return;
  for (const std::string& key : index_keys(snapshot)) rows.erase<MarkRow>(key);
  rows.put(numbered(kDeletedSnapshots, snapshot.index), MarkRow());
}

Result<void> erase_snapshot(VersionedRows& rows, LogIndex snapshot) {
  DFS_VALUE(const SnapshotRow row, rows.require<SnapshotRow>(keys::snapshot(snapshot)));
  if (row.indexed) rows.erase<MarkRow>(numbered(kDeletedSnapshots, snapshot));
  rows.erase<SnapshotRow>(keys::snapshot(snapshot));
  return {};
}

Result<EarlierSnapshots> unindexed_snapshots(Rows& rows) {
  EarlierSnapshots earlier;
  Result<void> read;
  const std::string prefix(1, keys::kSnapshot);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    Result<SnapshotRow> row = decode<SnapshotRow>(value);
    if (!row) read = row.error();
    if (!row) return false;
    earlier.indexed_follow = row->indexed;
    if (!row->indexed) earlier.all.push_back({read_u64(key, 1), std::move(*row)});
    return !earlier.indexed_follow;
  }));
  DFS_CHECK(read);
  return earlier;
}

Result<std::optional<LogIndex>> first_deleted_snapshot(Rows& rows) {
  DFS_VALUE(const auto found, entries_in(rows, kDeletedSnapshots, {}, 1));
  return found.empty() ? std::nullopt : std::optional(found.front());
}

Result<LogIndex> first_snapshot_below(Rows& rows, Ino directory, EntrySpan span) {
  DFS_VALUE(const auto found, entries_in(rows, by_way(directory), span, 1));
  return found.empty() ? kNoEntry : found.front();
}

Result<std::vector<LogIndex>> snapshots_of_directory(Rows& rows, Ino directory) {
  return entries_in(rows, by_top(directory));
}

Result<std::vector<LogIndex>> snapshots_of_path(Rows& rows, const std::string& path) {
  return entries_in(rows, by_snapshot_path(path));
}

Result<std::vector<LogIndex>> snapshots_with_path(Rows& rows, const std::string& path) {
  DFS_VALUE(const EarlierSnapshots earlier, unindexed_snapshots(rows));
  std::vector<LogIndex> all;
  for (const Snapshot& each : earlier.all) {
    if (!each.row.deleted && is_within(path, each.row.path)) all.push_back(each.index);
  }
  for (std::string above = path; earlier.indexed_follow;) {
    DFS_VALUE(const std::vector<LogIndex> more, snapshots_of_path(rows, above));
    all.insert(all.end(), more.begin(), more.end());
    if (above == "/") break;
    above.resize(std::max<size_t>(above.rfind('/'), 1));
  }
  std::ranges::sort(all);
  return all;
}

}  // namespace dfs
