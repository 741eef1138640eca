#include "actors/monitor/history/retention.h"

#include <algorithm>
#include <vector>

#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/tree.h"

namespace dfs {

namespace {

const size_t kTimeBytes = keys::contents_due(0).size();  // in front of the history's key

// At most `limit` keys; `more` when there are others behind them.
Result<std::vector<std::string>> some_keys(Rows& rows, const std::string& from,
                                           const std::string& until, uint32_t limit, bool& more) {
  std::vector<std::string> found;
  if (from >= until) return found;
  DFS_CHECK(rows.scan(from, until, [&](auto key, auto) {
    if (found.size() == limit) {
      more = true;
      return false;
    }
    found.emplace_back(key);
    return true;
  }));
  return found;
}

}  // namespace

Result<std::optional<int64_t>> shortest_retention(Rows& rows) {
  std::optional<int64_t> shortest;
  std::optional<Error> failed;
  const std::string prefix(1, keys::kRetention);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto, auto value) {
    const auto row = decode<RetentionTimeRow>(value);
    if (!row) failed = row.error();
    if (row) shortest = std::min(shortest.value_or(row->retention_ms), row->retention_ms);
    return !failed;
  }));
  if (failed) return *failed;
  return shortest;
}

Result<Unjudged> unjudged_contents(Rows& rows, const KeptRow& kept, int64_t now_ms) {
  const auto shortest = shortest_retention(rows);
  if (!shortest) return shortest.error();
  if (!*shortest) return Unjudged{};
  // The key behind the last one; what was forgotten altogether needs no judgement.
  const std::string next = kept.content_mark.bytes + '\0';
  return Unjudged{std::max(next, keys::history_since(kept.history_ms)),
                  keys::history_since(std::max<int64_t>(now_ms - **shortest, 0))};
}

Result<Pruned> ContentExpiry::run(KeptRow& kept, uint32_t limit) {
  bool more = false;
  const std::string due = keys::contents_due(0);
  const auto held = some_keys(rows_, due, keys::contents_due(now_ms_), limit, more);
  if (!held) return held.error();
  Pruned pruned;
  for (const std::string& key : *held) {
    if (pins_.is_enough()) return Pruned{pruned.rows, true};
    rows_.erase<MarkRow>(key);
    DFS_CHECK(judge(key.substr(kTimeBytes)));
    ++pruned.rows;
  }
  const auto unjudged = unjudged_contents(rows_, kept, now_ms_);
  if (!unjudged) return unjudged.error();
  const auto marks = some_keys(rows_, unjudged->from, unjudged->until, limit - pruned.rows, more);
  if (!marks) return marks.error();
  for (const std::string& mark : *marks) {
    if (pins_.is_enough()) return Pruned{pruned.rows, true};
    DFS_CHECK(judge(mark.substr(kTimeBytes)));
    kept.content_mark.bytes = mark;
    ++pruned.rows;
  }
  pruned.more = more;
  return pruned;
}

Result<void> ContentExpiry::judge(const std::string& history) {
  if (keys::row_of_history(history)[0] != keys::kInode) return {};
  auto row = rows_.get<HistoryRow>(history);
  if (!row) return row.error();
  if (!*row) return {};  // forgotten altogether
  auto version = version_in(**row);
  if (!version) return version.error();
  if (version->slices.empty() && version->content.bytes.empty()) return {};
  const LogIndex ended = read_u64(history, history.size() - sizeof(LogIndex));
  const auto retention = retention_for(version->parent, ended);
  if (!retention) return retention.error();
  const auto needed = pins_.needed_by(history, **row);
  if (!needed) return needed.error();
  const int64_t due_ms = (*row)->ended_ms + *retention;
  const bool limited = *retention != 0 && !*needed;
  if (limited && due_ms < now_ms_) {
    const auto forgotten = contents_.forget(history, std::move(**row), std::move(*version));
    return forgotten ? Result<void>() : forgotten.error();
  }
  if (limited) rows_.put(keys::content_due(due_ms, history), MarkRow());
  return contents_.hold(history, std::move(**row), *version);
}

// What the nearest directory says that has a retention; 0: none has. A directory that is gone is
// looked up as it was when the version ended.
Result<int64_t> ContentExpiry::retention_for(Ino directory, LogIndex ended) {
  std::vector<Ino> passed;
  std::optional<int64_t> found;
  PastRows then(rows_.table(), Moment{ended - 1, 0, {}}, rows_.index() - 1);
  for (Ino at = directory; !found;) {
    const auto known = retentions_.find(at);
    if (known != retentions_.end()) {
      found = known->second;
      continue;
    }
    auto inode = rows_.get<InodeRow>(keys::inode(at));
    if (!inode) return inode.error();
    if (*inode) passed.push_back(at);
    if (!*inode) inode = then.get<InodeRow>(keys::inode(at));
    if (!inode) return inode.error();
    if (!*inode) {
      found = 0;
    } else if ((*inode)->retention_ms != 0 || at == kRootIno) {
      found = static_cast<int64_t>((*inode)->retention_ms);
    } else {
      at = (*inode)->parent;
    }
  }
  for (const Ino each : passed) retentions_[each] = *found;
  return *found;
}

}  // namespace dfs
