#include "actors/monitor/tree/followers.h"

#include <algorithm>
#include <set>

#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/recovery_rows.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/quotas.h"
#include "messages/doors/buckets.h"

namespace dfs {

namespace {

constexpr size_t kDemandingNamesMax = 1024;
constexpr size_t kLooksAtFollowerMax = 1024;  // a larger file gets a mark, and the leader looks

bool has_other_objects(const InodeChange& change) {
  if (!change.after || change.after->links == 0 || change.after->slices.empty()) return false;
  return !change.before || !std::ranges::equal(change.before->slices, change.after->slices, {},
                                               &Slice::object, &Slice::object);
}

// The marks of one command.
class NewFollowers {
 public:
  NewFollowers(VersionedRows& rows, const SafePools& pools)
      : rows_(rows), pools_(pools), demands_(rows, pools) {}

  // A walk may miss what is renamed inside of its tree. So that needs a mark of its own.
  Result<void> judge_name(Ino ino, const InodeRow& inode, Ino former_directory, Ino directory) {
    DFS_VALUE(const auto from, demands_.of_directory(former_directory));
    DFS_VALUE(const auto to, demands_.of_directory(directory));
    const SafePool& left = pools_.named(from.pool);
    const SafePool& entered = pools_.named(to.pool);
    const bool is_safer =
        from.is_gone || !left.is_as_safe_as(entered) || (entered.row.key != 0 && left.row.key == 0);
    const bool arrived = inode.pool.empty() && (is_safer || from.arrived);
    if (inode.type == FileType::directory) {
      if (arrived || from.follows) marks_[ino] |= arrived;
      return {};
    }
    if (inode.type != FileType::file) return {};
    if (former_directory == directory && !from.follows) return {};
    DFS_VALUE(const PoolDemand demand, demands_.of_file(ino, inode, to.pool, arrived));
    // A move that has not seen this name may be about to take copies from the file.
    bool is_held = false;
    const auto is_settled = [&](ObjectId id, const ObjectRow& row) -> Result<bool> {
      if (arrived || has_several_names(inode)) {
        DFS_VALUE(is_held, is_object_held(rows_, id));
      }
      DFS_VALUE(const bool unmet, demands_.is_unmet(demand, id, row));
      return !unmet && !is_held;
    };
    size_t looks = kLooksAtFollowerMax;
    DFS_VALUE(const auto settled, all_objects(rows_, inode.slices, looks, is_settled));
    if (settled != true || has_unmet_bytes(demand, inode)) marks_[ino] |= arrived || is_held;
    return {};
  }

  // An upload may have been planned before a rename, or for another name of the file.
  Result<void> judge_content(const InodeChange& change) {
    const InodeRow& file = *change.after;
    const bool is_edit =
        change.before && !change.before->slices.empty() && change.before->replaced == file.replaced;
    std::vector<Slice> added;
    DFS_CHECK(is_edit ? find_added(file.slices, added) : Result<void>());
    DFS_VALUE(const auto directory, demands_.of_directory(file.parent));
    DFS_VALUE(const PoolDemand demand, demands_.of_file(change.ino, file, directory.pool, false));
    const auto is_met = [&](ObjectId id, const ObjectRow& row) -> Result<bool> {
      DFS_VALUE(const bool unmet, demands_.is_unmet(demand, id, row));
      return !unmet;
    };
    size_t looks = kLooksAtFollowerMax;
    DFS_VALUE(const auto met, all_objects(rows_, is_edit ? added : file.slices, looks, is_met));
    if (met == true) return {};
    DFS_VALUE(const bool is_part, is_upload(file.parent));
    if (!is_part) marks_.try_emplace(change.ino, false);
    return {};
  }

  Result<void> store() {
    for (const auto& [ino, arrived] : marks_) {
      DFS_CHECK(mark_follower(rows_, ino, {.arrived = arrived}));
    }
    return {};
  }

 private:
  Result<void> find_added(const std::vector<Slice>& slices, std::vector<Slice>& added) {
    for (const Slice& slice : slices) {
      if (!rows_.is_added(keys::object(slice.object))) continue;
      if (!is_index(slice.object)) {
        added.push_back(slice);
        continue;
      }
      DFS_VALUE(const ObjectRow index, rows_.require<ObjectRow>(keys::object(slice.object)));
      DFS_CHECK(find_added(index.slices, added));
    }
    return {};
  }

  // The parts of a multipart upload belong into the pool of its key.
  Result<bool> is_upload(Ino directory) {
    DFS_VALUE(const auto upload, rows_.get<InodeRow>(keys::inode(directory)));
    if (!upload) return false;
    DFS_VALUE(const auto uploads, rows_.get<InodeRow>(keys::inode(upload->parent)));
    if (!uploads) return false;
    DFS_VALUE(const auto entry,
              rows_.get<EntryRow>(keys::entry(uploads->parent, kUploadsDirectory)));
    return entry && entry->ino == upload->parent;
  }

  VersionedRows& rows_;
  const SafePools& pools_;
  PoolDemands demands_;
  std::map<Ino, bool> marks_;  // with FollowRow::arrived
};

}  // namespace

Result<PoolDemands::Directory> PoolDemands::of_directory(Ino ino) {
  std::vector<std::pair<Ino, std::string>> unknown;  // with their own pools, upwards
  Directory found;
  for (Ino at = ino; at != 0;) {
    if (const auto known = known_.find(at); known != known_.end()) {
      found = known->second;
      break;
    }
    DFS_VALUE(auto inode, rows_.get<InodeRow>(keys::inode(at)));
    found.is_gone = !inode;
    if (!inode) break;
    unknown.emplace_back(at, std::move(inode->pool));
    at = at == kRootIno ? 0 : inode->parent;
  }
  for (auto each = unknown.rbegin(); each != unknown.rend(); ++each) {
    if (!each->second.empty()) {
      found.pool = each->second;
      found.arrived = false;
    }
    DFS_VALUE(const auto mark, rows_.get<FollowRow>(keys::follow(each->first)));
    found.follows = found.follows || mark;
    found.arrived = found.arrived || (mark && mark->arrived);
    known_[each->first] = found;
  }
  return found;
}

Result<PoolDemand> PoolDemands::of_file(Ino ino, const InodeRow& file, const std::string& pool,
                                        bool arrived) {
  PoolDemand demand{pools_.named(pool), pools_.named(pool).row.key, arrived};
  if (ino == 0 || !has_several_names(file)) return demand;
  DFS_VALUE(std::vector<Place> names, other_names(rows_, ino, kDemandingNamesMax));
  names.push_back({file.parent, {}, {}});
  for (const Place& name : names) {
    DFS_VALUE(const Directory directory, of_directory(name.parent));
    if (directory.is_gone) continue;
    const SafePool& other = pools_.named(directory.pool);
    if (demand.key == 0) demand.key = other.row.key;
    if (other.outranks(demand.pool)) demand.pool = other;
  }
  if (demand.pool.row.key != 0) demand.key = demand.pool.row.key;
  return demand;
}

Result<bool> PoolDemands::is_unmet(const PoolDemand& demand, ObjectId id, const ObjectRow& row) {
  if (row.absence == Absence::lost || (row.placed && !demand.arrived)) return false;
  if (demand.arrived && demand.key != 0) {
    DFS_VALUE(const KeyId key, key_of_object(rows_, id, row));
    if (key == 0) return true;
  }
  DFS_VALUE(const auto pool, pool_of_object(rows_, id, row));
  return pool && !pools_.numbered(*pool).is_as_safe_as(demand.pool);
}

Result<void> mark_follower(VersionedRows& rows, Ino ino, FollowRow why) {
  DFS_VALUE(const auto former, rows.get<FollowRow>(keys::follow(ino)));
  why.since = rows.index();
  why.arrived = why.arrived || (former && former->arrived);
  why.compresses = why.compresses || (former && former->compresses);
  rows.put(keys::follow(ino), why);
  rows.put(keys::kLastFollow, FollowRow{rows.index()});
  return {};
}

Result<void> mark_all_followers(VersionedRows& rows) {
  DFS_VALUE(const SafePools pools, SafePools::load(rows));
  return pools.are_several() ? mark_follower(rows, kRootIno, {}) : Result<void>();
}

Result<void> mark_new_followers(VersionedRows& rows, const std::vector<InodeChange>& changes,
                                const std::vector<std::pair<Ino, std::string>>& names) {
  std::map<Ino, const InodeChange*> changed;
  for (const InodeChange& change : changes) changed[change.ino] = &change;
  const auto is_old = [&](const auto& name) {
    return !changed.contains(name.first) || changed.at(name.first)->before;
  };
  if (std::ranges::none_of(names, is_old) && std::ranges::none_of(changes, has_other_objects)) {
    return {};
  }
  DFS_VALUE(const SafePools pools, SafePools::load(rows));
  if (!pools.are_several()) return {};
  // The directories of a rebuild have lost their pools.
  DFS_VALUE(const auto rebuild, rows.get<RebuildRow>(keys::rebuild()));
  if (rebuild && rebuild->active) return {};
  NewFollowers followers(rows, pools);
  for (const auto& name : names) {
    if (!is_old(name)) continue;
    const auto& [ino, key] = name;
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(ino)));
    if (!inode) continue;
    const Ino former = changed.contains(ino) ? changed.at(ino)->before->parent : inode->parent;
    DFS_CHECK(followers.judge_name(ino, *inode, former, read_u64(key, 1)));
  }
  for (const InodeChange& change : changes) {
    if (has_other_objects(change)) DFS_CHECK(followers.judge_content(change));
  }
  return followers.store();
}

}  // namespace dfs
