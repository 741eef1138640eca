#include <algorithm>

#include "actors/monitor/history/operations.h"
#include "actors/monitor/history/retention.h"
#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/tree/fences.h"
#include "actors/monitor/tree/quotas.h"

namespace dfs {

namespace {

// The oldest history ends first. What a snapshot needs leaves the order of time and is noted under
// the snapshot, so that it is met again only when that is deleted.
class Expiry {
 public:
  Expiry(VersionedRows& rows, const ExpireHistory& request)
      : rows_(rows),
        limit_(request.limit),
        now_ms_(request.now_ms == 0 ? rows.time_ms() : std::min(request.now_ms, rows.time_ms())) {}

  Result<Pruned> run(int64_t before_ms) {
    auto kept = rows_.get<KeptRow>(keys::kept());
    if (!kept) return kept.error();
    kept_ = kept->value_or(KeptRow());
    DFS_CHECK(pins_.load());
    DFS_CHECK(let_go());
    DFS_CHECK(forget_until(before_ms));
    auto fences =
        expire_fences(rows_, kept_.fences_ms, fences_kept_since(before_ms, now_ms_), left());
    if (!fences) return fences.error();
    done_ += fences->rows;
    const auto contents = ContentExpiry(rows_, pins_, contents_, now_ms_).run(kept_, left());
    if (!contents) return contents.error();
    done_ += contents->rows;
    rows_.put(keys::kept(), kept_);
    return Pruned{done_, more_ || fences->more || contents->more};
  }

 private:
  uint32_t left() const { return limit_ - done_; }
  bool is_enough() const { return done_ >= limit_ || pins_.is_enough(); }

  // What the first of the deleted snapshots kept; at last its row goes.
  Result<void> let_go() {
    const auto snapshot = pins_.deleted();
    if (!snapshot) return {};
    more_ = true;
    std::vector<std::string> pinned;
    const std::string prefix = keys::pinned_by(*snapshot);
    DFS_CHECK(rows_.scan(prefix, after_prefix(prefix), [&](auto key, auto) {
      pinned.emplace_back(key);
      return pinned.size() < limit_;
    }));
    if (pinned.empty()) DFS_CHECK(erase_snapshot(rows_, *snapshot));
    for (const std::string& key : pinned) {
      if (is_enough()) return {};
      rows_.erase<MarkRow>(key);
      DFS_CHECK(forget_or_pin(key.substr(prefix.size())));
    }
    return {};
  }

  Result<void> forget_until(int64_t before_ms) {
    std::vector<std::string> marks;
    bool more = false;
    DFS_CHECK(rows_.scan(keys::history_since(kept_.history_ms), keys::history_since(before_ms),
                         [&](auto key, auto) {
                           more = marks.size() == left();
                           if (!more) marks.emplace_back(key);
                           return !more;
                         }));
    more_ = more_ || more;
    const size_t skipped = keys::history_since(0).size();
    for (const std::string& mark : marks) {
      if (is_enough()) {
        more_ = true;
        return {};
      }
      rows_.erase<MarkRow>(mark);
      DFS_CHECK(forget_or_pin(mark.substr(skipped)));
      // There may be more of the same time.
      kept_.history_ms = static_cast<int64_t>(read_u64(mark, 1));
    }
    return {};
  }

  Result<void> forget_or_pin(const std::string& history) {
    ++done_;
    auto row = rows_.require<HistoryRow>(history);
    if (!row) return row.error();
    const auto snapshot = pins_.needed_by(history, *row);
    if (!snapshot) return snapshot.error();
    const bool is_inode = keys::row_of_history(history)[0] == keys::kInode;
    std::optional<InodeRow> version;
    if (is_inode) {
      auto its = version_in(*row);
      if (!its) return its.error();
      version = std::move(*its);
    }
    if (*snapshot) {
      rows_.put(keys::pinned(**snapshot, history), MarkRow());
      return version ? contents_.hold(history, std::move(*row), *version) : Result<void>();
    }
    if (version) DFS_CHECK(contents_.release(history, *row, *version));
    rows_.erase<HistoryRow>(history);
    const LogIndex ended = read_u64(history, history.size() - sizeof(LogIndex));
    kept_.history_index = std::max(kept_.history_index, ended);
    return {};
  }

  VersionedRows& rows_;
  const uint32_t limit_;
  const int64_t now_ms_;
  KeptRow kept_;
  Pins pins_{rows_};
  FormerContent contents_{rows_};
  uint32_t done_ = 0;
  bool more_ = false;
};

Result<bool> any_row(Rows& rows, const std::string& from, const std::string& until) {
  bool any = false;
  if (from >= until) return false;
  DFS_CHECK(rows.scan(from, until, [&](auto, auto) {
    any = true;
    return false;
  }));
  return any;
}

}  // namespace

Result<bool> any_history_to_expire(Rows& rows, int64_t before_ms, int64_t now_ms) {
  const auto found = rows.get<KeptRow>(keys::kept());
  if (!found) return found.error();
  const KeptRow kept = found->value_or(KeptRow());
  const auto unjudged = unjudged_contents(rows, kept, now_ms);
  if (!unjudged) return unjudged.error();
  const std::pair<std::string, std::string> places[] = {
      {keys::history_since(kept.history_ms), keys::history_since(before_ms)},
      {keys::fence_by_time(kept.fences_ms, {}),
       keys::fence_by_time(fences_kept_since(before_ms, now_ms), {})},
      {keys::contents_due(0), keys::contents_due(now_ms)},
      {unjudged->from, unjudged->until},
  };
  for (const auto& [from, until] : places) {
    const auto any = any_row(rows, from, until);
    if (!any || *any) return any;
  }
  Pins pins(rows);
  DFS_CHECK(pins.load());
  return pins.deleted().has_value();
}

Result<Pruned> expire_history(VersionedRows& rows, const ExpireHistory& request) {
  // What ends now is a version that somebody may have just been told of. What was there before a
  // quota is counted as of then.
  const auto counting_ms = counted_since(rows);
  if (!counting_ms) return counting_ms.error();
  const int64_t until_ms = std::min(rows.time_ms(), *counting_ms);
  return Expiry(rows, request).run(std::clamp<int64_t>(request.before_ms, 0, until_ms));
}

}  // namespace dfs
