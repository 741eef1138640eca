// A rebuild holds one reason for each member of a pack, from ImportPack to ReleasePack. So no pack
// dies while further files may need it.
#include <algorithm>

#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/content/packs.h"
#include "actors/monitor/recovery/operations.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

Result<void> leave_numbers_out(VersionedRows& rows, const ImportPack& request) {
  DFS_VALUE(ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  cluster.next_object = std::max(cluster.next_object, request.pack.object.layout.object + 1);
  rows.put(keys::cluster(), std::move(cluster));
  DFS_VALUE(TreeRow tree, rows.require<TreeRow>(keys::tree()));
  tree.last_ino = std::max(tree.last_ino, request.highest_ino);
  rows.put(keys::tree(), tree);
  return {};
}

// A rebuild does not bring pools back. The packer would copy encrypted members into a plain pack.
Result<void> keep_encrypted(VersionedRows& rows, ObjectId id) {
  DFS_VALUE(PackRow pack, rows.require<PackRow>(keys::pack(id)));
  DFS_VALUE(const PoolRow pool, pool_of(rows, pack.pool));
  pack.stays = pack.is_encrypted() && pool.key == 0;
  if (pack.stays) rows.erase<RewriteRow>(keys::tiny_pack(id, pack));
  rows.put(keys::pack(id), std::move(pack));
  return {};
}

// The packer has copied this member into the found pack, and its former pack is gone. False if the
// object is no such member.
Result<bool> adopt_member(VersionedRows& rows, NewPack& pack, const ImportPack& request, size_t i) {
  if (i >= request.adopted.size() || rows.level() < kServersLevel) return false;
  const ObjectId id = request.adopted[i];
  const FileRange& place = request.members[i];
  if (!is_small_object(id)) return false;
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(id)));
  if (!row || row->size != place.length) return false;
  if (row->pack == 0 || row->pack == request.pack.object.layout.object) return false;
  DFS_VALUE(const PackRow former, rows.require<PackRow>(keys::pack(row->pack)));
  if (former.pool != pack.pool()) mark_moved(rows, *row, former.pool);
  DFS_CHECK(release_bytes(rows, id, *row, false));
  DFS_CHECK(pack.take(id, std::move(*row), place));
  return true;
}

}  // namespace

Result<PackImported> import_pack(VersionedRows& rows, const ImportPack& request) {
  DFS_CHECK(active_rebuild(rows));
  const Layout& layout = request.pack.object.layout;
  DFS_VALUE(const auto known, rows.get<ObjectRow>(keys::object(layout.object)));
  if (known) return PackImported{rows.receipt()};
  DFS_CHECK(check_imported_groups(rows, layout));
  DFS_CHECK(leave_numbers_out(rows, request));
  NewPack pack(rows, request.pack);
  DFS_CHECK(pack.accept_found());
  DFS_CHECK(keep_encrypted(rows, layout.object));
  Reasons reasons(rows);
  FoundPackRow found;
  for (size_t i = 0; i < request.members.size(); ++i) {
    const FileRange& place = request.members[i];
    DFS_VALUE(const bool adopted, adopt_member(rows, pack, request, i));
    DFS_VALUE(const ObjectId member,
              adopted ? Result<ObjectId>(request.adopted[i]) : reasons.make_member(pack, place));
    reasons.add({{0, place.length, member, 0}});
    found.members.push_back({member, adopted ? kRootIno : 0});  // no found file takes it then
  }
  DFS_CHECK(reasons.settle());
  DFS_CHECK(pack.finish());
  rows.insert(keys::found_pack(layout.object), std::move(found));
  return PackImported{rows.receipt()};
}

Result<PackImported> release_pack(VersionedRows& rows, const ReleasePack& request) {
  DFS_CHECK(active_rebuild(rows));
  DFS_VALUE(const auto found, rows.get<FoundPackRow>(keys::found_pack(request.pack)));
  if (!found) return PackImported{rows.receipt()};
  Reasons reasons(rows);
  for (const FoundMember& member : found->members) reasons.drop(member.object);
  DFS_CHECK(reasons.settle());
  rows.erase<FoundPackRow>(keys::found_pack(request.pack));
  return PackImported{rows.receipt()};
}

}  // namespace dfs
