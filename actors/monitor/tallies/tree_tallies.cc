#include "actors/monitor/tallies/tree_tallies.h"

namespace dfs {

namespace {

constexpr size_t kTallyLevelsMax = 16'384;  // no path is that deep

}  // namespace

// Two directories may swap their places. So all leave their old parents first.
Result<void> TreeTallies::store() {
  std::vector<std::pair<Ino, Open*>> loose;
  for (const Ino directory : displaced_) {
    DFS_VALUE(Open* const tally, open(directory));
    if (tally == nullptr) continue;
    loose.emplace_back(directory, tally);
    const Ino parent = std::exchange(tally->row.parent, 0);
    DFS_CHECK(climb(parent, tally->row, -1));
  }
  for (const auto& [directory, tally] : loose) DFS_CHECK(attach(directory, *tally));
  while (!added_.empty()) {
    const auto newest = added_.extract(std::prev(added_.end()));
    DFS_CHECK(pass_up(newest.key(), newest.mapped()));
  }
  for (const auto& [directory, tally] : open_) write(directory, tally);
  return {};
}

Result<TreeTallies::Open*> TreeTallies::open(Ino directory) {
  if (const auto known = open_.find(directory); known != open_.end()) return &known->second;
  DFS_VALUE(const auto row, rows_.get<TallyRow>(keys::tally(directory)));
  if (!row) return static_cast<Open*>(nullptr);
  return &(open_[directory] = {*row, keys::rank(directory, *row)});
}

Result<TreeTallies::Open*> TreeTallies::open_or_make(Ino directory) {
  DFS_VALUE(Open* const tally, open(directory));
  if (tally != nullptr) return tally->is_gone ? nullptr : tally;
  DFS_VALUE(const std::optional<Ino> parent, parent_of(directory));
  if (!parent) return tally;
  return &(open_[directory] = {{.parent = *parent}, {}, true});
}

// Nothing if the directory is gone.
Result<std::optional<Ino>> TreeTallies::parent_of(Ino directory) {
  DFS_VALUE(const auto inode, rows_.get<InodeRow>(keys::inode(directory)));
  if (!inode || inode->type != FileType::directory) return std::optional<Ino>();
  DFS_VALUE(const auto removed, rows_.get<OrphanRow>(keys::orphan(directory)));
  return std::optional(removed || directory == kRootIno ? Ino{0} : inode->parent);
}

// One command may make a chain of thousands of directories. Each gives its sums to its new parent,
// so that only the topmost climbs to the root.
Result<void> TreeTallies::pass_up(Ino directory, const TallyRow& more) {
  if (directory == 0) return {};
  DFS_VALUE(Open* const tally, open_or_make(directory));
  if (tally == nullptr) return {};
  const auto parent = added_.find(tally->row.parent);
  if (more.directories <= 0 || parent == added_.end() || parent->second.directories <= 0)
    return climb(directory, more, 1);
  change(*tally, more, 1);
  parent->second.add(more);
  return {};
}

void TreeTallies::change(Open& tally, const TallyRow& more, int sign) const {
  tally.row.add(more, sign);
  tally.row.changed_ms = std::max(tally.row.changed_ms, now_ms_);
  tally.changed = true;
}

Result<void> TreeTallies::climb(Ino directory, TallyRow more, int sign) {
  for (size_t level = 0; directory != 0 && level < kTallyLevelsMax; ++level) {
    DFS_VALUE(Open* const tally, open_or_make(directory));
    if (tally == nullptr || (more.is_empty() && tally->row.changed_ms >= now_ms_)) break;
    change(*tally, more, sign);
    directory = tally->row.parent;
  }
  return {};
}

Result<void> TreeTallies::attach(Ino directory, Open& tally) {
  DFS_VALUE(const std::optional<Ino> parent, parent_of(directory));
  tally.changed = true;
  tally.is_gone = !parent;
  tally.row.parent = parent.value_or(0);
  tally.row.moved_ms = tally.row.changed_ms = std::max(tally.row.changed_ms, now_ms_);
  return climb(tally.row.parent, tally.row, 1);
}

void TreeTallies::write(Ino directory, const Open& tally) {
  if (!tally.changed) return;
  tally.is_gone ? rows_.erase(keys::tally(directory))
                : rows_.put(keys::tally(directory), tally.row);
  const std::string rank = keys::rank(directory, tally.row);
  if (rank == tally.rank) return;
  if (!tally.rank.empty()) rows_.erase(tally.rank);
  if (!rank.empty()) rows_.insert(rank, MarkRow());
}

}  // namespace dfs
