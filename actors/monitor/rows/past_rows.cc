#include "actors/monitor/rows/past_rows.h"

#include <algorithm>
#include <iterator>

#include "messages/doors/rights.h"

namespace dfs {

namespace {

constexpr size_t kStretch = 512;  // rows that are held at once
constexpr size_t kRowsAtOnce = 4 * kStretch;
constexpr size_t kFoundMax = 64;  // former values that are remembered
// History rows that are read at once: so many for each that was of use the last time, as rows may
// have several former values.
constexpr size_t kAheadEach = 8;
constexpr size_t kAheadMax = 256;

bool has_history(std::string_view key) {
  return !key.empty() &&
         (key[0] == keys::kInode || key[0] == keys::kEntry || key[0] == keys::kXattrs);
}

// Where the neighbours behind `key` end: the entries of a directory, or the next `count` inodes.
std::string end_of_neighbours(std::string_view key, size_t count) {
  constexpr size_t kNumberEnd = 1 + sizeof(Ino);
  if (key[0] == keys::kEntry) return after_prefix(key.substr(0, kNumberEnd));
  std::string end(1, key[0]);
  append_u64(end, read_u64(key, 1) + count);
  return end;
}

// Whether a snapshot keeps `path` as it was after that log entry.
Result<bool> is_in_snapshot(Rows& rows, LogIndex index, const std::string& path) {
  auto row = rows.get<SnapshotRow>(keys::snapshot(index));
  if (!row) return row.error();
  return *row && !(*row)->deleted && is_within(path, (*row)->path);
}

}  // namespace

Error no_longer_kept(const KeptRow& kept) {
  return Error{Code::expired,
               "what was then is no longer all kept; all is since log entry " +
                   std::to_string(kept.history_index),
               {{"kept_since", std::to_string(kept.history_index)},
                {"kept_since_ms", std::to_string(kept.history_ms)}}};
}

Result<void> PastRows::check_known(const std::string& path) {
  if (all_known_) return {};
  if (at_.index > last_) {
    return Error{Code::invalid,
                 "log entry " + std::to_string(at_.index) + " is still to come; the last one is " +
                     std::to_string(last_),
                 {{"last", std::to_string(last_)}}};
  }
  auto kept = get<KeptRow>(keys::kept());
  if (!kept) return kept.error();
  const KeptRow from = kept->value_or(KeptRow());
  const bool known =
      at_.index != 0 ? at_.index >= from.history_index : at_.time_ms >= from.history_ms;
  if (!known) {
    const auto kept_anyway = is_in_snapshot(*this, at_.index, path);
    if (!kept_anyway) return kept_anyway.error();
    if (!*kept_anyway) return no_longer_kept(from);
  }
  auto root = get<InodeRow>(keys::inode(kRootIno));
  if (!root) return root.error();
  if (!*root) return Error{Code::expired, "that was before the cluster was founded"};
  all_known_ = known;
  return {};
}

// Later entries have later times, so each that is seen tells of all before it or behind it.
bool PastRows::was_by_then(LogIndex index, int64_t time_ms) {
  if (index <= by_then_) return true;
  if (index >= later_) return false;
  const bool was = time_ms <= at_.time_ms;
  (was ? by_then_ : later_) = index;
  return was;
}

Result<bool> PastRows::had_begun(std::string_view key, std::string_view value) {
  const auto birth = decode<Birth>(value);
  if (!birth) return unreadable(key, birth.error());
  return was_by_then(birth->since, birth->since_ms);
}

Result<PastRows::Former> PastRows::former_in(std::string_view history, std::string_view value) {
  auto row = decode<HistoryRow>(value);
  if (!row) return unreadable(history, row.error());
  return Former{read_u64(history, history.size() - sizeof(uint64_t)), row->ended_ms,
                std::move(row->value.bytes)};
}

// The first former value that ended with that entry or a later one.
Result<std::optional<PastRows::Former>> PastRows::first_former(std::string_view key,
                                                               LogIndex ended_from) {
  std::optional<Result<Former>> first;
  DFS_CHECK(Rows::scan(keys::history(key, ended_from), after_prefix(keys::history_of(key)),
                       [&](auto history, auto value) {
                         first = former_in(history, value);
                         return false;
                       }));
  if (!first) return std::optional<Former>();
  if (!*first) return first->error();
  return std::optional<Former>(std::move(**first));
}

// Most rows have few former values, so the first that may be it is looked at. When a time is given,
// and that one ended before, the others are found by halves.
Result<std::optional<PastRows::Former>> PastRows::former_of_then(std::string_view key) {
  LogIndex low = by_then_ + 1;
  LogIndex high = later_;
  while (true) {
    auto first = first_former(key, low);
    if (!first || !*first || !was_by_then((*first)->ended, (*first)->ended_ms)) return first;
    low = (*first)->ended + 1;
    if (low >= high) continue;
    const LogIndex middle = low + (high - low) / 2;
    const auto behind = first_former(key, middle);
    if (!behind) return behind;
    if (*behind && was_by_then((*behind)->ended, (*behind)->ended_ms)) {
      low = (*behind)->ended + 1;
    } else {
      high = middle;
    }
  }
}

Result<std::optional<std::string>> PastRows::read(std::string_view key) {
  if (!has_history(key)) return Rows::read(key);
  if (const auto found = found_.find(key); found != found_.end()) return found->second;
  Ahead& ahead = ahead_[key[0]];
  if (ahead.knows(key)) return ahead.take(key);
  auto now = Rows::read(key);
  if (!now) return now;
  if (*now) {
    const auto begun = had_begun(key, **now);
    if (!begun) return begun.error();
    if (*begun) return now;
  }
  DFS_CHECK(look_from(key, ahead));
  return ahead.take(key);
}

Result<void> PastRows::read_ahead(std::string from, std::string until, size_t rows_max) {
  DFS_ASSERT(has_history(from));
  Stretch all{{}, from};
  for (size_t rows = 0; rows < rows_max && all.until < until; rows += kStretch) {
    auto next = next_stretch(all.until, until, std::min(rows_max - rows, kStretch));
    if (!next) return next.error();
    std::move(next->found.begin(), next->found.end(), std::back_inserter(all.found));
    all.until = std::move(next->until);
  }
  ahead_[from[0]] = Ahead{from, std::move(all)};
  return {};
}

std::optional<std::string> PastRows::Ahead::take(std::string_view key) {
  ++used;
  const auto row = std::lower_bound(rows.found.begin(), rows.found.end(), key,
                                    [](const Found& a, std::string_view b) { return a.key < b; });
  return row != rows.found.end() && row->key == key ? std::optional(row->value) : std::nullopt;
}

// Who asks for one row after the other, as to copy a directory, is likely to go on: then the next
// ones are read too.
Result<void> PastRows::look_from(std::string_view key, Ahead& ahead) {
  const size_t rows = std::min(ahead.used * kAheadEach, kAheadMax);
  const bool goes_on =
      rows != 0 && key >= ahead.rows.until && key < end_of_neighbours(ahead.rows.until, rows);
  ahead = Ahead{std::string(key)};
  if (goes_on) {
    auto next = next_stretch(ahead.from, end_of_neighbours(key, rows), rows);
    if (!next) return next.error();
    ahead.rows = std::move(*next);
    if (ahead.knows(key)) return {};  // else it has more former values than that
  }
  auto then = value_of_then(key);
  if (!then) return then.error();
  ahead.rows = Stretch{{}, ahead.from + '\0'};
  if (*then) ahead.rows.found.push_back({ahead.from, **then});
  if (found_.size() == kFoundMax) found_.clear();
  found_.emplace(key, std::move(*then));
  return {};
}

Result<std::optional<std::string>> PastRows::value_of_then(std::string_view key) {
  auto former = former_of_then(key);
  if (!former) return former.error();
  if (!*former) return std::optional<std::string>();
  const auto begun = had_begun(key, (*former)->value);
  if (!begun) return begun.error();
  return *begun ? std::optional(std::move((*former)->value)) : std::nullopt;
}

Result<PastRows::Stretch> PastRows::stretch_of_now(const std::string& from, std::string_view until,
                                                   size_t rows_max) {
  Stretch stretch{{}, std::string(until)};
  std::optional<Error> failed;
  DFS_CHECK(Rows::scan(from, until, [&](auto key, auto value) {
    if (stretch.found.size() == kStretch || rows_max-- == 0) {
      stretch.until = key;
      return false;
    }
    const auto begun = had_begun(key, value);
    if (!begun) failed = begun.error();
    if (begun && *begun) stretch.found.push_back({std::string(key), std::string(value)});
    return !failed;
  }));
  if (failed) return *failed;
  return stretch;
}

// The histories of keys lie in the order of the keys, which have no NUL behind their numbers.
Result<PastRows::Stretch> PastRows::stretch_of_history(const std::string& from,
                                                       std::string_view until, size_t rows_max) {
  Stretch stretch{{}, std::string(until)};
  std::optional<Error> failed;
  const std::string prefix(1, keys::kHistory);
  DFS_CHECK(Rows::scan(prefix + from, prefix + std::string(until), [&](auto history, auto value) {
    std::string key = keys::row_of_history(history);
    if (key < from) return true;
    if (stretch.found.size() == kStretch || rows_max-- == 0) {
      stretch.until = std::move(key);
      return false;
    }
    auto former = former_in(history, value);
    if (!former) {
      failed = former.error();
      return false;
    }
    if (was_by_then(former->ended, former->ended_ms)) return true;
    const auto begun = had_begun(key, former->value);
    if (!begun) failed = begun.error();
    if (begun && *begun) stretch.found.push_back({std::move(key), std::move(former->value)});
    return !failed;
  }));
  if (failed) return *failed;
  return stretch;
}

// A key has one value then: of now, or a former one. The former ones are looked at first, and the
// rows of now only as far as those go: where a directory was removed, the table has to pass all
// that was erased from it, up to the end of what is asked for.
Result<PastRows::Stretch> PastRows::next_stretch(const std::string& from, std::string_view until,
                                                 size_t rows_max) {
  auto both = stretch_of_history(from, until, rows_max);
  if (!both) return both;
  auto now = stretch_of_now(from, both->until, rows_max);
  if (!now) return now;
  both->until = now->until;
  std::erase_if(both->found, [&](const Found& found) { return found.key >= now->until; });
  std::move(now->found.begin(), now->found.end(), std::back_inserter(both->found));
  std::sort(both->found.begin(), both->found.end(),
            [](const Found& a, const Found& b) { return a.key < b.key; });
  return both;
}

Result<void> PastRows::scan(std::string_view from, std::string_view until,
                            const Table::Visit& visit) {
  DFS_ASSERT(has_history(from) && !until.empty());
  std::string begin(from);
  while (begin < until) {
    auto stretch = next_stretch(begin, until, kRowsAtOnce);
    // A single row may have more former values than that.
    if (stretch && stretch->until == begin) stretch = next_stretch(begin, until);
    if (!stretch) return stretch.error();
    for (const Found& found : stretch->found) {
      if (!visit(found.key, found.value)) return {};
    }
    begin = std::move(stretch->until);
  }
  return {};
}

}  // namespace dfs
