// The proof that nothing uses a pool, a page of rows in each log entry (moves.md).
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/moves/operations.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

struct RetiringRow {
  static constexpr bool kVersioned = false;
  Blob from;  // the key at which the search goes on
  DFS_FIELDS(from)
};

Error pool_in_use(const std::string& pool, const std::string& why) {
  return {Code::conflict, "the pool " + pool + " is in use: " + why, {{"pool", pool}}};
}

// Inodes do not always know their names. So this reads the directories above, up to a limit.
Result<std::string> directory_text(Rows& rows, Ino ino) {
  size_t entries_left = 16 * kRetireRowsMax;
  std::string path;
  for (Ino at = ino; at != kRootIno;) {
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(at)));
    const std::string prefix = keys::entries(inode ? inode->parent : 0);
    std::string name;
    DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
      const Result<EntryRow> entry = decode<EntryRow>(value);
      if (entry && entry->ino == at) name = key.substr(prefix.size());
      if (entries_left > 0) --entries_left;
      return name.empty() && entries_left > 0;
    }));
    if (name.empty()) return "the directory with the inode " + std::to_string(ino);
    path.insert(0, "/" + name);
    at = inode->parent;
  }
  return path.empty() ? "/" : path;
}

Result<void> check_row_spares(Rows& rows, const std::string& key, const std::string& value,
                              const std::string& name, PoolId pool) {
  if (key[0] == keys::kInode) {
    DFS_VALUE(const InodeRow inode, decode<InodeRow>(value));
    if (inode.type != FileType::directory || inode.pool != name) return {};
    DFS_VALUE(const std::string path, directory_text(rows, read_u64(key, 1)));
    return pool_in_use(name, "new files of " + path +
                                 " go there; give it another pool with: dfsctl setattr --pool");
  }
  DFS_VALUE(const ObjectRow object, decode<ObjectRow>(value));
  if (object.state != ObjectState::live) return {};
  DFS_VALUE(const std::optional<PoolId> its, pool_of_object(rows, read_u64(key, 1), object));
  if (its != pool) return {};
  return pool_in_use(name, "it has content; move that with: dfsctl pool move");
}

// Looks at the inodes first, and then at the objects. Returns where to go on; empty: it has ended.
Result<std::string> search_users(Rows& rows, const std::string& from, const std::string& name,
                                 PoolId pool) {
  std::vector<std::pair<std::string, std::string>> page;
  DFS_CHECK(rows.scan(from, after_prefix(from.substr(0, 1)), [&](auto key, auto value) {
    page.emplace_back(key, value);
    return page.size() < kRetireRowsMax;
  }));
  for (const auto& [key, value] : page) DFS_CHECK(check_row_spares(rows, key, value, name, pool));
  if (page.size() == kRetireRowsMax) return page.back().first + '\0';
  return from[0] == keys::kInode ? std::string(1, keys::kObject) : std::string();
}

template <class Change>
Result<void> change_used_groups(VersionedRows& rows, PoolId pool, const Change& change) {
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  for (const GroupView& group : cluster.map().groups) {
    if (group.pool != pool || !group.used) continue;
    DFS_VALUE(GroupRow row, rows.require<GroupRow>(keys::group(group.group)));
    DFS_CHECK(change(row));
    rows.put(keys::group(group.group), std::move(row));
  }
  return {};
}

// The new fence makes an upload that is under way write its blocks again.
Result<void> release_groups(VersionedRows& rows, const std::string& name, PoolRow pool) {
  DFS_VALUE(const std::vector<MoveRuleRow> rules,
            rows_with_prefix<MoveRuleRow>(rows, keys::kMoveRules));
  for (const MoveRuleRow& row : rules) {
    if (row.rule.pool != name) continue;
    return pool_in_use(name, "a rule of " + row.rule.path +
                                 " moves files there; remove it with: dfsctl setattr --move-to "
                                 "inherit");
  }
  DFS_VALUE(const Epoch epoch, grow_map_epoch(rows));
  DFS_CHECK(change_used_groups(rows, pool.id, [&](GroupRow& group) -> Result<void> {
    if (!group.unwritten) return pool_in_use(name, "it has got new content; move that away first");
    group.used = group.unwritten = false;
    group.leaving.clear();
    group.lacking.clear();
    group.epoch = group.fenced = epoch;
    return {};
  }));
  pool.retired = true;
  rows.put(keys::pool(name), std::move(pool));
  rows.note("pool-retired", {{"pool", name}});
  return {};
}

}  // namespace

Result<PoolRetired> retire_pool(VersionedRows& rows, const RetirePool& request) {
  const std::string& name = request.name;
  DFS_VALUE(const auto pool, rows.get<PoolRow>(keys::pool(name)));
  if (!pool) {
    return Error{Code::not_found, "there is no pool " + shown(name) + "; see dfsctl pool list"};
  }
  if (name == kDefaultPool) {
    return Error{Code::invalid, "the default pool cannot retire; it takes all other files"};
  }
  const std::string key = keys::numbered("move-retire/", pool->id);
  if (request.begins) {
    DFS_CHECK(change_used_groups(rows, pool->id, [](GroupRow& group) {
      group.unwritten = true;
      return Result<void>();
    }));
    rows.put(key, RetiringRow{{std::string(1, keys::kInode)}});
    return PoolRetired{};
  }
  DFS_VALUE(const auto search, rows.get<RetiringRow>(key));
  if (!search) return Error{Code::conflict, "another request has ended the search; ask again"};
  DFS_VALUE(std::string next, search_users(rows, search->from.bytes, name, pool->id));
  if (!next.empty()) {
    rows.put(key, RetiringRow{{std::move(next)}});
    return PoolRetired{};
  }
  DFS_CHECK(release_groups(rows, name, *pool));
  rows.erase<RetiringRow>(key);
  return PoolRetired{true};
}

}  // namespace dfs
