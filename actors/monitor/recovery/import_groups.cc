#include <algorithm>

#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/recovery/operations.h"

namespace dfs {

namespace {

Error refused(const std::string& why) {
  return Error{Code::invalid, "groups cannot be imported: " + why};
}

// Blocks name their groups, and a group's number says how many there must have been. Which of them
// were of another pool no block tells: all are of the default one, until a band claims them.
Result<void> make_groups_up_to(VersionedRows& rows, GroupId last) {
  auto pool = rows.require<PoolRow>(keys::pool(kDefaultPool));
  if (!pool) return pool.error();
  const uint32_t before = pool->groups;
  while (pool->groups <= last) pool->groups *= 2;
  if (pool->groups == before) return {};
  if (pool->groups > kBatchMax) return refused("there can be at most 4096");
  for (GroupId group = before; group < pool->groups; ++group) {
    rows.put(keys::group(group), GroupRow{});
  }
  rows.put(keys::pool(kDefaultPool), std::move(*pool));
  return {};
}

// No shard tells the name of its pool. So each code gets one pool, such as "code-4+2". A scan does
// not see what this command has written, so `pools` counts them.
Result<PoolRow> make_band(VersionedRows& rows, const FoundGroup& found, PoolId& pools) {
  const std::string name = "code-" + found.code.text();
  const GroupId first = found.group - found.slot;
  DFS_VALUE(const auto known, rows.get<PoolRow>(keys::pool(name)));
  PoolRow pool =
      known ? *known : PoolRow{found.code.parity + 1, found.code.parity, 0, pools++, 0, found.code};
  DFS_VALUE(const GroupRow own, rows.require<GroupRow>(keys::group(found.group)));
  if (own.pool == pool.id && own.slot == found.slot) return pool;
  for (uint32_t slot = 0; slot < found.code.slots(); ++slot) {
    DFS_VALUE(GroupRow group, rows.require<GroupRow>(keys::group(first + slot)));
    if (group.used) return refused("group " + std::to_string(first + slot) + " has two shapes");
    group.pool = pool.id;
    group.slot = slot;
    group.used = true;
    rows.put(keys::group(first + slot), std::move(group));
  }
  ++pool.groups;
  rows.put(keys::pool(name), pool);
  return pool;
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
  GroupId last = 0;
  for (const FoundGroup& found : request.groups) {
    last = std::max(last, found.group - found.slot + found.code.slots() - 1);
  }
  const bool restores = rebuild->kind == Recovery::restore;
  if (!restores) DFS_CHECK(make_groups_up_to(rows, last));
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  cluster->map_epoch = std::max(cluster->map_epoch, request.above) + 1;
  Epoch epoch = cluster->map_epoch;
  rows.put(keys::cluster(), std::move(*cluster));
  DFS_VALUE(const auto names, rows.first_keys(std::string(1, keys::kPool), kBatchMax));
  auto pools = static_cast<PoolId>(names.size());
  ImportGroupsReply reply;
  for (const FoundGroup& found : request.groups) {
    DFS_CHECK(check_nodes(rows, found));
    std::optional<PoolRow> coded;
    if (!restores && found.code.is_set()) {
      DFS_VALUE(coded, make_band(rows, found, pools));
    }
    DFS_VALUE(const auto before, rows.get<GroupRow>(keys::group(found.group)));
    if (!before) return refused("there is no group " + std::to_string(found.group));
    DFS_VALUE(const PoolRow pool, coded ? Result<PoolRow>(*coded) : pool_of(rows, before->pool));
    if (pool.code != found.code || before->slot != found.slot) {
      return refused("group " + std::to_string(found.group) + " has two shapes");
    }
    const uint32_t members = pool.redundancy().group_members();
    GroupRow group = restores ? with_found_blocks(*before, found, members, rows.index())
                              : with_holders(*before, found, members, rows.index());
    group.epoch = epoch;
    group.fenced = epoch;  // who wrote before the heads were lost wrote for others
    // Members that hold everything need nobody to be kept beside them.
    auto finished = finish_move(rows, found.group, group, epoch, members);
    if (!finished) return finished.error();
    rows.put(keys::group(found.group), std::move(group));
    if (!before->used || holders(*before).size() < std::min<size_t>(found.holders.size(), 1)) {
      ++reply.imported;
    }
  }
  rebuild->groups += reply.imported;
  rows.put(keys::rebuild(), *rebuild);
  reply.receipt = rows.receipt();
  return reply;
}

}  // namespace dfs
