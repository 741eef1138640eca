#include "actors/monitor/moves/move_walk.h"

#include <algorithm>

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/buckets/quiet_buckets.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/names.h"

namespace dfs {

namespace {

constexpr size_t kRemovedDirectoriesMax = 1 << 20;

// The directories above an inode and the inode itself, the root first.
Result<std::vector<Ino>> way_down_to(Rows& rows, Ino ino) {
  std::vector<Ino> way;
  while (ino != 0) {
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(ino)));
    way.push_back(ino);
    ino = inode && ino != kRootIno ? inode->parent : 0;
  }
  std::ranges::reverse(way);
  return way;
}

// Goes on with the names of a key, as far as they exist.
Result<void> extend_way(Rows& rows, std::vector<Ino>& way, std::string_view key) {
  for (size_t begin = 0, end = 0; end != std::string_view::npos; begin = end + 1) {
    end = key.find('/', begin);
    const std::string row = keys::entry(way.back(), key.substr(begin, end - begin));
    DFS_VALUE(const auto entry, rows.get<EntryRow>(row));
    if (!entry) break;
    way.push_back(entry->ino);
  }
  return {};
}

}  // namespace

MoveWalk::MoveWalk(const MoveOrderRow& order)
    : root_(order.ino),
      path_(order.order.path),
      pool_(order.order.pool),
      before_ms_(order.before_ms),
      follows_directories_(pool_.empty()) {}

MoveWalk::MoveWalk(const MoveRuleRow& rule, int64_t now_ms, std::optional<RuleWalked> last)
    : root_(rule.ino),
      pool_(rule.rule.pool),
      before_ms_(now_ms - static_cast<int64_t>(rule.rule.after_ms)),
      last_(last),
      walked_{now_ms - kRuleMarginMs, before_ms_},
      is_rule_(true) {}

MoveWalk::MoveWalk(Ino root, const FollowRow& follows)
    : root_(root), before_ms_(INT64_MAX), follows_(follows), follows_directories_(true) {}

Result<std::vector<ColdFile>> MoveWalk::next_page(Rows& rows) {
  rows_read_ = 0;
  if (!std::exchange(begun_, true)) DFS_CHECK(begin(rows));
  while (!stack_.empty() && rows_read_ < kPageRows) {
    Range range = std::move(stack_.back());
    stack_.pop_back();
    DFS_CHECK(read(rows, std::move(range)));
  }
  return std::exchange(page_, {});
}

Result<void> MoveWalk::begin(Rows& rows) {
  DFS_VALUE(const auto root, rows.get<InodeRow>(keys::inode(root_)));
  if (!root) return {};
  DFS_VALUE(const auto tally, tally_of(rows, root_));
  if (tally && tally->changed_ms < last_->since_ms && before_ms_ < last_->oldest_ms) {
    walked_.oldest_ms = last_->oldest_ms;
    return {};
  }
  DFS_VALUE(way_, way_down_to(rows, root_));
  for (size_t i = 0; follows_directories_ && i < way_.size(); ++i) {
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(way_[i])));
    if (inode && !inode->pool.empty()) pool_ = inode->pool;
  }
  if (!follows_ || root->type == FileType::directory) {
    stack_.push_back({Kind::buckets, std::string(1, keys::kBucket)});
  }
  DFS_VALUE(const Ino directory, directory_of_root(rows, *root));
  return visit(rows, root_, root->type, {Kind::entries, {}, pool_, false, directory});
}

// An order for a file with several names means the name that it has given.
Result<Ino> MoveWalk::directory_of_root(Rows& rows, const InodeRow& root) const {
  if (!has_several_names(root) || path_.empty()) return root.parent;
  const Result<Place> place = find_place(rows, path_, superuser());
  return place && place->entry && place->entry->ino == root_ ? place->parent : Ino{0};
}

// The rest of the range lies on the stack below what its rows add.
Result<void> MoveWalk::read(Rows& rows, Range range) {
  std::vector<std::pair<std::string, std::string>> found;
  DFS_CHECK(rows.scan(range.next, after_prefix(range.prefix), [&](auto key, auto value) {
    found.emplace_back(key, value);
    return found.size() < kPageRows;
  }));
  rows_read_ += 1 + found.size();
  if (found.size() == kPageRows) {
    range.next = found.back().first + '\0';
    stack_.push_back(range);
  }
  for (const auto& [key, value] : found) DFS_CHECK(visit_row(rows, range, key, value));
  return {};
}

Result<void> MoveWalk::visit_row(Rows& rows, const Range& range, std::string_view key,
                                 std::string_view value) {
  if (range.kind == Kind::buckets) return visit_bucket(rows, value);
  if (range.kind == Kind::key_versions) return visit_version(rows, key, value);
  if (range.kind == Kind::entries) {
    DFS_VALUE(const EntryRow entry, decode<EntryRow>(value));
    return visit(rows, entry.ino, entry.type, range);
  }
  DFS_VALUE(const HistoryRow former, decode<HistoryRow>(value));
  if (range.kind == Kind::former_entries) {
    DFS_VALUE(const EntryRow entry, decode<EntryRow>(former.value.bytes));
    return visit_removed(rows, entry, range);
  }
  DFS_VALUE(InodeRow version, version_in(former));
  add({read_u64(key, 2), 0, range.directory}, std::move(version), range.pool);
  return {};
}

Result<void> MoveWalk::visit(Rows& rows, Ino ino, FileType type, const Range& in) {
  if (type == FileType::directory) return visit_directory(rows, ino, in);
  if (type != FileType::file) return {};
  DFS_VALUE(auto file, rows.get<InodeRow>(keys::inode(ino)));
  // A change through another name may count in another tree. So the next walk skips nothing.
  if (file && file->links > 1) walked_.since_ms = walked_.before_ms = 0;
  if (file) {
    const MovedFile mover{ino, file->version, in.directory, 0, true};
    add(mover, std::move(*file), in.pool);
  }
  stack_.push_back(
      {Kind::former_inodes, keys::history_of(keys::inode(ino)), in.pool, false, in.directory});
  return {};
}

// A directory that has moved brings old trees along, which the last walk has not seen.
Result<void> MoveWalk::visit_directory(Rows& rows, Ino ino, const Range& in) {
  DFS_VALUE(const auto below, pool_below(rows, ino, in.pool));
  if (!below) return {};
  DFS_VALUE(const auto tally, tally_of(rows, ino));
  if (tally && !in.is_new && is_settled(tally->changed_ms)) return {};
  const bool is_new = in.is_new || !tally || (ino != root_ && !is_settled(tally->moved_ms));
  stack_.push_back(
      {Kind::former_entries, keys::kHistory + keys::entries(ino), *below, is_new, ino});
  stack_.push_back({Kind::entries, keys::entries(ino), *below, is_new, ino});
  return {};
}

Result<std::optional<TallyRow>> MoveWalk::tally_of(Rows& rows, Ino directory) const {
  return last_ ? complete_tally(rows, directory) : std::optional<TallyRow>();
}

// The clock of a mount may be a little ahead.
bool MoveWalk::is_settled(int64_t time_ms) const {
  return time_ms < last_->before_ms - kRuleMarginMs;
}

// What still has a name belongs to the directory of that name.
Result<void> MoveWalk::visit_removed(Rows& rows, const EntryRow& entry, const Range& in) {
  DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(entry.ino)));
  DFS_VALUE(const auto orphan, rows.get<OrphanRow>(keys::orphan(entry.ino)));
  if (inode && inode->links > 0 && !orphan) return {};
  if (entry.type == FileType::directory &&
      (removed_.size() == kRemovedDirectoriesMax || !removed_.insert(entry.ino).second)) {
    return {};
  }
  return visit(rows, entry.ino, entry.type, in);
}

Result<void> MoveWalk::visit_bucket(Rows& rows, std::string_view value) {
  DFS_VALUE(const BucketRow bucket, decode<BucketRow>(value));
  if (bucket.settings.versioning == Versioning::off) return {};
  DFS_VALUE(const auto tally, tally_of(rows, bucket.ino));
  if (tally && is_settled(tally->changed_ms)) return {};
  DFS_VALUE(const std::vector<Ino> way, way_down_to(rows, bucket.ino));
  // The versions of keys stay where they are when a directory inside of their bucket is renamed.
  if (std::ranges::contains(way, root_) || (!follows_ && std::ranges::contains(way_, bucket.ino))) {
    stack_.push_back({Kind::key_versions, keys::with_u64(keys::kKeyVersion, bucket.ino)});
  }
  return {};
}

// The directories of the key decide, as for its file.
Result<void> MoveWalk::visit_version(Rows& rows, std::string_view key, std::string_view value) {
  DFS_VALUE(RecordedVersion version, recorded_version(key, value));
  if (version.file.slices.empty()) return {};
  DFS_VALUE(std::vector<Ino> way, way_down_to(rows, version.bucket));
  DFS_CHECK(extend_way(rows, way, version.key));
  auto step = std::ranges::find(way, root_);
  if (step == way.end()) return {};
  std::optional<std::string> pool = pool_;
  for (; pool && step != way.end(); ++step) {
    DFS_VALUE(pool, pool_below(rows, *step, *pool));
  }
  const MovedFile mover{version.ino, version.file.version};
  if (pool) add(mover, std::move(version.file), *pool);
  return {};
}

Result<std::optional<std::string>> MoveWalk::pool_below(Rows& rows, Ino directory,
                                                        std::string above) const {
  if (is_rule_ && directory != root_) {
    DFS_VALUE(const auto nearer, rows.get<MoveRuleRow>(keys::move_rule(directory)));
    if (nearer) return std::optional<std::string>();
  }
  if (follows_directories_) {
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(directory)));
    if (!inode || inode->pool.empty()) return std::optional(std::move(above));
    // The rename of a directory above has not changed the pool of this one.
    if (follows_ && follows_->arrived && directory != root_) return std::optional<std::string>();
    above = inode->pool;
  }
  return std::optional(std::move(above));
}

// `cp -a` gives a new file an old time. Its age begins with its arrival.
void MoveWalk::add(MovedFile mover, InodeRow file, const std::string& pool) {
  const bool may_get_key = follows_ && mover.is_present && !file.content.bytes.empty();
  if ((file.slices.empty() && !may_get_key) || file.content_forgotten) return;
  const int64_t from_ms = std::max(file.modified_ms, file.created_ms);
  if (from_ms > before_ms_) {
    walked_.oldest_ms = std::min(walked_.oldest_ms, from_ms);
    return;
  }
  mover.root = root_;
  page_.push_back(
      {mover.is_present ? mover.ino : 0, std::move(file.slices), pool, {}, mover, follows_});
}

}  // namespace dfs
