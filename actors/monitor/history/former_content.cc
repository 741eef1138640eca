#include "actors/monitor/history/former_content.h"

#include <set>

namespace dfs {

namespace {

// Of a pack only the live members count, because the packer frees the rest.
Result<uint64_t> live_bytes(Rows& rows) {
  DFS_VALUE(const auto content, rows.get<ContentRow>(keys::content()));
  DFS_VALUE(const PackingRow packing, packing_of(rows));
  return content.value_or(ContentRow()).live_bytes - packing.state.pack_bytes +
         packing.state.member_bytes;
}

}  // namespace

Result<LogIndex> last_end(VersionedRows& rows, const std::string& key) {
  LogIndex low = 0;
  LogIndex high = rows.index();
  while (low < high) {
    const LogIndex middle = low + (high - low + 1) / 2;
    LogIndex ended = 0;
    DFS_CHECK(rows.scan(keys::history(key, middle), after_prefix(keys::history_of(key)),
                        [&](auto history, auto) {
                          ended = read_u64(history, history.size() - sizeof(LogIndex));
                          return false;
                        }));
    ended == 0 ? high = middle - 1 : low = ended;
  }
  return low;
}

Result<InodeRow> version_in(const HistoryRow& row) {
  return decode<InodeRow>(row.value.bytes);
}

Result<void> FormerContent::release(const std::string& history, const HistoryRow& row,
                                    const InodeRow& version) {
  const std::set<ObjectId> objects = objects_in(version.slices);
  if (objects.empty()) return {};
  std::set<ObjectId> named;
  if (!row.holds) {
    const auto next = next_version(history);
    if (!next) return next.error();
    if (*next) named = objects_in((*next)->slices);
  }
  for (const ObjectId id : objects) {
    if (!named.contains(id)) reasons_.drop(id);
  }
  return reasons_.settle();
}

Result<uint64_t> FormerContent::forget(const std::string& history, HistoryRow row,
                                       InodeRow version) {
  DFS_VALUE(const uint64_t before, live_bytes(rows_));
  DFS_CHECK(release(history, row, version));
  DFS_VALUE(const uint64_t after, live_bytes(rows_));
  version.slices.clear();
  version.content.bytes.clear();
  version.content_forgotten = true;
  row.value.bytes = encode_row(version);
  row.holds = false;
  rows_.put(history, std::move(row));
  return before - after;
}

// As if it went, and the version itself were a new reason.
Result<void> FormerContent::hold(const std::string& history, HistoryRow row,
                                 const InodeRow& version) {
  const std::set<ObjectId> objects = objects_in(version.slices);
  if (row.holds || objects.empty()) return {};
  const auto next = next_version(history);
  if (!next) return next.error();
  const std::set<ObjectId> named = *next ? objects_in((*next)->slices) : std::set<ObjectId>();
  for (const ObjectId id : objects) {
    if (!named.contains(id)) continue;
    auto object = rows_.get<ObjectRow>(keys::object(id));
    if (!object) return object.error();
    if (!*object || (*object)->state != ObjectState::live) continue;
    ++(*object)->copies;
    rows_.put(keys::object(id), std::move(**object));
  }
  row.holds = true;
  rows_.put(history, std::move(row));
  return {};
}

// The version that followed: of history, or the one of now; none when the file is gone.
Result<std::optional<InodeRow>> FormerContent::next_version(const std::string& history) {
  const std::string key = keys::row_of_history(history);
  std::optional<std::string> next;
  DFS_CHECK(rows_.scan(history + '\0', after_prefix(keys::history_of(key)), [&](auto at, auto) {
    next = at;
    return false;
  }));
  if (!next) return rows_.get<InodeRow>(key);
  const auto row = rows_.require<HistoryRow>(*next);
  if (!row) return row.error();
  auto version = version_in(*row);
  if (!version) return version.error();
  return std::optional<InodeRow>(std::move(*version));
}

}  // namespace dfs
