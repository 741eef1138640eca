#include <algorithm>

#include "actors/monitor/cluster/band_rows.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

bool includes_all(const std::vector<NodeId>& members, const std::vector<NodeId>& of) {
  return std::all_of(of.begin(), of.end(), [&](NodeId node) { return includes(members, node); });
}

Result<std::vector<GroupMembers>> possible_changes(Rows& rows, const SetGroups& request) {
  std::vector<GroupMembers> changes;
  for (const GroupMembers& change : request.groups) {
    DFS_VALUE(const auto group, rows.get<GroupRow>(keys::group(change.group)));
    // The leader decided without knowing of a file that was committed meanwhile: a group that holds
    // data changes by moves alone.
    if (group && !group->used && change.members.size() <= kReplicasMax) changes.push_back(change);
  }
  DFS_CHECK(keep_slots_apart(rows, changes));
  return changes;
}

}  // namespace

Result<Done> set_groups(VersionedRows& rows, const SetGroups& request) {
  Epoch epoch = 0;  // of the map, grown with the first group that changes
  size_t changed = 0;
  DFS_VALUE(const std::vector<GroupMembers> changes, possible_changes(rows, request));
  for (const GroupMembers& change : changes) {
    DFS_VALUE(const GroupRow group, rows.require<GroupRow>(keys::group(change.group)));
    if (group.members == change.members) continue;
    const bool grows = includes_all(change.members, holders(group));
    GroupRow after = group;
    after.members = change.members;
    after.leaving.clear();
    drop_foreign_lacks(after);
    auto pool = pool_of(rows, group.pool);
    if (!pool) return pool.error();
    if (!may_replace(change.group, group, after, pool->redundancy().group_members())) continue;
    if (epoch == 0) {
      auto grown = grow_map_epoch(rows);
      if (!grown) return grown.error();
      epoch = *grown;
    }
    after.epoch = epoch;
    // A block written for the old members would lack a copy on the new ones: its writer is told to
    // write it again. When members only join, all copies that were promised are still there.
    if (!grows) after.fenced = epoch;
    rows.put(keys::group(change.group), std::move(after));
    ++changed;
  }
  if (changed > 0) {
    rows.note("groups-changed",
              {{"groups", std::to_string(changed)}, {"epoch", std::to_string(epoch)}});
  }
  return Done{};
}

}  // namespace dfs
