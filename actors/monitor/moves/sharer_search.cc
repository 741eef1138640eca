#include "actors/monitor/moves/sharer_search.h"

#include <algorithm>
#include <ranges>

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/rows/tally_rows.h"
#include "actors/monitor/tree/names.h"

namespace dfs {

namespace {

// The first value of a row that ended after this entry, or else that of now.
template <Fielded R>
Result<std::optional<R>> value_after(Rows& rows, const std::string& key, LogIndex index) {
  std::optional<std::string> former;
  DFS_CHECK(rows.scan(keys::history(key, index + 1), after_prefix(keys::history_of(key)),
                      [&](auto, std::string_view value) {
                        former = value;
                        return false;
                      }));
  if (!former) return rows.get<R>(key);
  DFS_VALUE(const HistoryRow row, decode<HistoryRow>(*former));
  DFS_VALUE(R value, decode<R>(row.value.bytes));
  return std::optional(std::move(value));
}

auto movers_of(const Demotion& demotion, Ino ino) {
  const auto [first, last] = demotion.movers.equal_range(ino);
  return std::ranges::subrange(first, last) | std::views::values;
}

}  // namespace

SharerSearch::SharerSearch(Demotions demotions) : demotions_(std::move(demotions)) {
  std::set<Ino> inos;
  for (const auto& [move, demotion] : demotions_) {
    for (const auto& [ino, mover] : demotion.movers) inos.insert(ino);
  }
  for (const Ino ino : inos) {
    ranges_.push_back(keys::inode(ino));
    ranges_.push_back(keys::history_of(keys::inode(ino)));
  }
}

// A row that ends meanwhile goes into a later range, so the search cannot miss it. Renames do not
// change the order of these rows.
Result<void> SharerSearch::step(Rows& rows) {
  if (!snapshots_) DFS_CHECK(load_snapshots(rows));
  DFS_VALUE(pools_, SafePools::load(rows));
  ways_.clear();
  for (work_ = 0; work_ < kStepRows && !ranges_.empty();) DFS_CHECK(read_range(rows));
  if (!ranges_.empty() || std::exchange(reads_all_, true)) return {};
  if (std::ranges::all_of(demotions_ | std::views::values, &Demotion::is_sole)) return {};
  ranges_ = {std::string(1, keys::kInode), std::string{keys::kHistory, keys::kInode},
             std::string(1, keys::kKeyVersion)};
  return {};
}

// A later snapshot has each file in the place that the search sees.
Result<void> SharerSearch::load_snapshots(Rows& rows) {
  std::map<LogIndex, Kept> all;
  Result<void> decoded;
  const std::string prefix(1, keys::kSnapshot);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](std::string_view key, auto value) {
    const Result<SnapshotRow> row = decode<SnapshotRow>(value);
    if (!row) decoded = row.error();
    if (row && !row->deleted) all[read_u64(key, 1)] = {row->ino, row->created_ms};
    return true;
  }));
  DFS_CHECK(decoded);
  snapshots_ = std::move(all);
  return {};
}

Result<void> SharerSearch::read_range(Rows& rows) {
  const std::string& prefix = ranges_.front();
  std::vector<std::pair<std::string, std::string>> found;
  DFS_CHECK(rows.scan(std::max(prefix, next_), after_prefix(prefix), [&](auto key, auto value) {
    found.emplace_back(key, value);
    return found.size() < kStepRows;
  }));
  ++work_;
  for (const auto& [key, value] : found) {
    if (std::exchange(next_, key) != key) offset_ = 0;
    if (++work_ > kStepRows) return {};
    Namer namer;
    if (key.front() == keys::kKeyVersion) {
      DFS_VALUE(RecordedVersion version, recorded_version(key, value));
      namer = {version.ino, std::move(version.file), 0, version.bucket, std::move(version.key)};
    } else if (key.front() == keys::kHistory) {
      DFS_VALUE(const HistoryRow former, decode<HistoryRow>(value));
      DFS_VALUE(namer.file, version_in(former));
      namer.ino = read_u64(key, 2);
      namer.ended = read_u64(key, key.size() - sizeof(LogIndex));
    } else {
      DFS_VALUE(namer.file, decode<InodeRow>(value));
      namer.ino = read_u64(key, 1);
    }
    if (!namer.file.content_forgotten) {
      DFS_VALUE(const bool is_done, visit(rows, namer, namer.file.slices, !reads_all_));
      if (!is_done) return {};
    }
    next_ += '\0';
    offset_ = 0;
  }
  if (found.size() == kStepRows) return {};
  ranges_.pop_front();
  next_.clear();
  return {};
}

// False if the step has done enough. `is_sole`: each index above the slices has only one reason.
Result<bool> SharerSearch::visit(Rows& rows, const Namer& namer, const std::vector<Slice>& slices,
                                 bool is_sole) {
  for (const Slice& slice : slices) {
    if (slice.end() <= offset_) continue;
    auto each = demotions_.lower_bound({slice.object, 0});
    const auto is_it = [&] {
      return each != demotions_.end() && each->first.first == slice.object;
    };
    if (!is_index(slice.object) && !is_it()) continue;
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(slice.object)));
    if (!row) continue;
    if (is_index(slice.object)) {
      DFS_VALUE(const bool is_done, visit(rows, namer, row->slices, is_sole && row->copies == 0));
      if (!is_done) return false;
    }
    for (; is_it(); ++each) {
      each->second.is_sole |= is_sole && row->copies == 0;
      DFS_CHECK(judge(rows, namer, pools_.numbered(each->first.second), each->second));
    }
    offset_ = slice.end();
    if (++work_ > kStepRows) return false;
  }
  return true;
}

// A pool that somebody has chosen for the object may have been meant for the other file.
Result<void> SharerSearch::judge(Rows& rows, const Namer& namer, const SafePool& to,
                                 Demotion& demotion) {
  auto own = movers_of(demotion, namer.ino);
  if (own.empty() && namer.bucket == 0) {
    DFS_VALUE(const bool is_part, is_joined_part(rows, namer));
    if (is_part) return {};
  }
  bool needs = false;
  if (namer.bucket != 0) {
    if (std::ranges::contains(own, namer.file.version, &MovedFile::version)) return {};
    DFS_VALUE(const std::string pool, pool_of_key(rows, namer));
    needs = demotion.placed || is_harmed(pool, to);
  } else if (namer.ended == 0) {
    DFS_VALUE(needs, names_need(rows, namer, to, demotion));
    if (needs && !own.empty()) demotion.linked.insert(namer.ino);
  } else if (own.empty() && !demotion.is_needed) {
    DFS_VALUE(const Way way, way_of(rows, namer.file.parent, 0));
    needs = is_harmed(way.pool, to);
  }
  if (!needs && !demotion.is_needed && namer.bucket == 0) {
    DFS_VALUE(needs, snapshots_need(rows, namer, to, own.empty() ? MovedFile() : own.front()));
  }
  demotion.is_needed = demotion.is_needed || needs;
  return {};
}

Result<bool> SharerSearch::names_need(Rows& rows, const Namer& namer, const SafePool& to,
                                      const Demotion& demotion) {
  std::set<Ino> directories = {namer.file.parent};
  if (has_several_names(namer.file)) {
    DFS_VALUE(const std::vector<Place> names, other_names(rows, namer.ino, kHardLinksMax));
    for (const Place& name : names) directories.insert(name.parent);
    work_ += names.size();
  }
  for (const MovedFile& mover : movers_of(demotion, namer.ino)) {
    if (mover.is_present) directories.erase(mover.directory);
  }
  const bool is_mover = !movers_of(demotion, namer.ino).empty();
  for (const Ino directory : directories) {
    DFS_VALUE(const Way way, way_of(rows, directory, 0));
    if (is_mover && to.in_vault && !pools_.named(way.pool).in_vault) continue;
    if (demotion.placed || is_harmed(way.pool, to)) return true;
  }
  return false;
}

// A snapshot moves with its file, unless it has the file in a place for which the move is not
// meant.
Result<bool> SharerSearch::snapshots_need(Rows& rows, const Namer& namer, const SafePool& to,
                                          const MovedFile& mover) {
  auto each = snapshots_->lower_bound(namer.file.since);
  if (each == snapshots_->end()) return false;
  const Ino directory = mover.directory != 0 ? mover.directory : namer.file.parent;
  DFS_VALUE(const Way now, way_of(rows, directory, 0));
  for (; each != snapshots_->end() && (namer.ended == 0 || each->first < namer.ended); ++each) {
    const auto& [index, snapshot] = *each;
    if (namer.file.parent == directory && snapshot.created_ms > now.moved_ms) break;
    DFS_VALUE(const Way then, way_of(rows, namer.file.parent, index));
    const auto top = std::ranges::find(then.up, snapshot.directory);
    if (top == then.up.end()) continue;
    // The snapshot is of a directory inside of the move, or of one that is still above the file.
    const bool had_root = mover.root == namer.ino || std::ranges::contains(then.up, mover.root);
    const bool is_meant = std::ranges::contains(top, then.up.end(), mover.root) ||
                          (had_root && std::ranges::contains(now.up, snapshot.directory));
    if ((!is_meant || then.pool != now.pool) && is_harmed(then.pool, to)) return true;
  }
  return false;
}

// The parts of a multipart upload stay beside the file that they have become: in a removed tree
// until that is pruned, and then in history.
Result<bool> SharerSearch::is_joined_part(Rows& rows, const Namer& namer) {
  DFS_VALUE(const auto orphan, rows.get<OrphanRow>(keys::orphan(namer.file.parent)));
  const LogIndex ended = namer.ended == 0 && orphan ? orphan->ended : namer.ended;
  if (ended == 0 || has_several_names(namer.file)) return false;
  DFS_VALUE(const Way way, way_of(rows, namer.file.parent, ended - 1));
  if (way.up.size() < 3) return false;
  const std::string key = keys::entry(way.up[2], kUploadsDirectory);
  DFS_VALUE(const auto entry, value_after<EntryRow>(rows, key, ended - 1));
  return entry && entry->ino == way.up[1];
}

// The directories of the key decide, as far as they exist.
Result<std::string> SharerSearch::pool_of_key(Rows& rows, const Namer& namer) {
  Ino directory = namer.bucket;
  for (const auto name : std::views::split(namer.key, '/')) {
    DFS_VALUE(const auto entry, rows.get<EntryRow>(keys::entry(directory, std::string_view(name))));
    if (!entry || entry->type != FileType::directory) break;
    directory = entry->ino;
  }
  DFS_VALUE(Way way, way_of(rows, directory, 0));
  return std::move(way.pool);
}

// The present setting of each directory counts, and the last known one of a removed directory.
Result<SharerSearch::Way> SharerSearch::way_of(Rows& rows, Ino directory, LogIndex at) {
  if (const auto known = ways_.find({directory, at}); known != ways_.end()) return known->second;
  Way way;
  for (Ino ino = directory; ino != 0 && !std::ranges::contains(way.up, ino); ++work_) {
    DFS_VALUE(const auto now, rows.get<InodeRow>(keys::inode(ino)));
    std::optional<InodeRow> then = now;
    if (at != 0 || !now) {
      DFS_VALUE(then, value_after<InodeRow>(rows, keys::inode(ino), at));
    }
    if (!then) break;
    DFS_VALUE(const auto tally, complete_tally(rows, ino));
    way.moved_ms = std::max(way.moved_ms, tally ? tally->moved_ms : INT64_MAX);
    if (way.pool.empty()) way.pool = now ? now->pool : then->pool;
    way.up.push_back(ino);
    ino = ino == kRootIno ? 0 : then->parent;
  }
  return ways_[{directory, at}] = std::move(way);
}

}  // namespace dfs
