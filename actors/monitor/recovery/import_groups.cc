#include <algorithm>

#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/recovery/found_pools.h"
#include "actors/monitor/recovery/operations.h"

namespace dfs {

namespace {

Error refused(const std::string& why) {
  return Error{Code::invalid, "groups cannot be imported: " + why};
}

// Holders that an earlier, interrupted import knew of and this one does not are down at the moment.
GroupRow with_holders(const GroupRow& before, const FoundGroup& found, uint32_t replicas,
                      LogIndex index) {
  GroupRow group = before;
  group.used = true;
  group.members.clear();
  group.leaving.clear();
  group.lacking.clear();
  const auto add = [&](NodeId node, bool complete) {
    (group.members.size() < replicas ? group.members : group.leaving).push_back(node);
    if (!complete) become_lacking(group, node, index);
  };
  for (const GroupHolder& holder : found.holders) add(holder.node, holder.complete);
  for (const NodeId node : holders(before)) {
    if (!is_holder(group, node)) add(node, false);
  }
  std::sort(group.leaving.begin(), group.leaving.end());
  return group;
}

// After a restore the table knows the group. But the group may have moved in the lost entries, or
// got its first blocks. Holders then fill each other, as after a repair that lost its source.
GroupRow with_found_blocks(GroupRow group, const FoundGroup& found, uint32_t replicas,
                           LogIndex index) {
  const auto has_all = [&](NodeId node) {
    return std::ranges::any_of(found.holders, [&](const GroupHolder& holder) {
      return holder.node == node && holder.complete;
    });
  };
  group.used = true;
  bool any_complete = false;
  for (const NodeId node : holders(group)) {
    if (!has_all(node)) become_lacking(group, node, index);
    any_complete = any_complete || is_complete(group, node);
  }
  for (const GroupHolder& holder : found.holders) {
    if (any_complete || is_holder(group, holder.node)) continue;
    (group.members.size() < replicas ? group.members : group.leaving).push_back(holder.node);
    become_lacking(group, holder.node, index);
  }
  std::sort(group.leaving.begin(), group.leaving.end());
  return group;
}

Result<void> check_nodes(VersionedRows& rows, const FoundGroup& found) {
  for (const GroupHolder& holder : found.holders) {
    auto row = rows.get<NodeRow>(keys::node(holder.node));
    if (!row) return row.error();
    if (!*row) return refused("storage/" + std::to_string(holder.node) + " has not joined");
  }
  return {};
}

}  // namespace

Result<ImportGroupsReply> import_groups(VersionedRows& rows, const ImportGroups& request) {
  auto rebuild = active_rebuild(rows);
  if (!rebuild) return rebuild.error();
  const bool restores = rebuild->kind == Recovery::restore;
  FoundPools pools(rows, request, rebuild->kind);
  DFS_CHECK(pools.begin());
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  cluster->map_epoch = std::max(cluster->map_epoch, request.above) + 1;
  Epoch epoch = cluster->map_epoch;
  rows.put(keys::cluster(), std::move(*cluster));
  ImportGroupsReply reply;
  for (const FoundGroup& found : request.groups) {
    DFS_CHECK(check_nodes(rows, found));
    const Result<PoolRow> pool = pools.place(found);
    if (pool.code() == Code::invalid && rows.level() >= kServersLevel) {
      reply.refused.push_back(found.group);
      continue;
    }
    if (!pool) return pool.error();
    DFS_VALUE(const GroupRow before, rows.require<GroupRow>(keys::group(found.group)));
    const uint32_t members = pool->redundancy().group_members();
    // A group that the restored table lacked has no holders yet, as in a rebuild.
    const bool is_known = restores && (!holders(before).empty() || rows.level() < kServersLevel);
    GroupRow group = is_known ? with_found_blocks(before, found, members, rows.index())
                              : with_holders(before, found, members, rows.index());
    group.epoch = epoch;
    group.fenced = epoch;  // who wrote before the heads were lost wrote for others
    // Members that hold everything need nobody to be kept beside them.
    auto finished = finish_group_move(rows, found.group, group, epoch, members);
    if (!finished) return finished.error();
    rows.put(keys::group(found.group), std::move(group));
    if (!before.used || holders(before).size() < std::min<size_t>(found.holders.size(), 1)) {
      ++reply.imported;
    }
  }
  rebuild->groups += reply.imported;
  rows.put(keys::rebuild(), *rebuild);
  reply.receipt = rows.receipt();
  return reply;
}

}  // namespace dfs
