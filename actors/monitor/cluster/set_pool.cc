#include <algorithm>
#include <set>

#include "actors/monitor/cluster/band_rows.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/cluster/numbers.h"
#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/secrets/operations.h"
#include "actors/monitor/tree/followers.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

constexpr uint32_t kReplicasDefault = 2;
constexpr uint32_t kGroupsDefault = 64;

Error refused(const SetPool& request, Code code, const std::string& why) {
  return Error{code, "pool " + shown(request.name) + " " + why, {{"pool", request.name}}};
}

// The blocks of a pool must have one shape, so only a new pool gets a code.
Result<void> take_code(const SetPool& request, PoolRow& pool) {
  if (request.code.is_set() && !request.create && request.code != pool.code) {
    return refused(request, Code::invalid,
                   "cannot change its code; create another pool, and use: dfsctl pool move");
  }
  if (request.code.is_set()) pool.code = request.code;
  if (!pool.code.is_set()) return {};
  pool.replicas = pool.code.parity + 1;
  if (request.replicas == 0 || request.replicas == pool.replicas) return {};
  return refused(request, Code::invalid,
                 "has the code " + pool.code.text() + ", which is as safe as " +
                     std::to_string(pool.replicas) +
                     " copies; it takes no other number of replicas");
}

// What the pool is to be. Groups are only ever added, because a layout names them for ever.
Result<PoolRow> wanted(const SetPool& request, const PoolRow& before, bool may_lower) {
  PoolRow after = before;
  if (request.replicas != 0) after.replicas = request.replicas;
  DFS_CHECK(take_code(request, after));
  if (!request.disk_class.empty())
    after.disk_class = request.names_class() ? request.disk_class : "";
  if (request.groups != 0) after.groups = request.groups;
  if (request.min_copies != 0) {
    after.min_copies = request.min_copies;
  } else if (request.create) {
    after.min_copies = std::max<uint32_t>(1, after.replicas - 1);
  } else if (may_lower && after.replicas < before.replicas) {
    after.min_copies = std::min(before.min_copies, std::max<uint32_t>(1, after.replicas - 1));
  }
  if (after.min_copies > after.replicas) {
    return refused(request, Code::invalid, "cannot ask for more min_copies than replicas");
  }
  if (request.encrypted && before.key == 0) after.key = request.kept.id;
  if (request.create) return after;
  if (!may_lower && after.replicas < before.replicas) {
    return refused(request, Code::invalid,
                   "has " + std::to_string(before.replicas) +
                       " replicas, and they cannot be lowered; create another pool for new files");
  }
  if (after.groups < before.groups) {
    return refused(request, Code::invalid,
                   "has " + std::to_string(before.groups) + " groups, and they cannot be fewer");
  }
  return after;
}

// New groups are numbered after the last one of all pools and wait for nodes, like those of a new
// cluster. Old files stay where they are: their layouts name their groups.
Result<void> add_groups(VersionedRows& rows, const SetPool& request, const PoolRow& pool,
                        uint32_t bands) {
  const uint32_t count = bands * pool.code.slots();
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  const size_t there = cluster.map().groups.size();
  if (count > kBatchMax - std::min(there, kBatchMax)) {
    return refused(request, Code::invalid,
                   "would make it " + std::to_string(there + count) +
                       " groups in the cluster; there can be at most " + std::to_string(kBatchMax));
  }
  const GroupId first = next_group_number(rows, cluster);
  for (GroupId group = first; group < first + count; ++group) {
    GroupRow row;
    row.pool = pool.id;
    row.slot = (group - first) % pool.code.slots();
    rows.put(keys::group(group), std::move(row));
  }
  return {};
}

// Copies need a node each, and shards a host each.
Result<void> check_class(const ClusterMap& map, const SetPool& request, const PoolRow& pool) {
  std::set<std::string> places;
  std::set<std::string> classes;
  for (const NodeView& node : map.nodes) {
    for (const ClassSize& each : node.classes) classes.insert(each.name);
    if (node.standing != NodeStanding::in || !node.has_class(pool.disk_class)) continue;
    const bool by_host = pool.code.is_set() && !node.host.empty();
    places.insert(by_host ? node.host : "/" + std::to_string(node.node));
  }
  const uint32_t needed = pool.redundancy().nodes();
  if (places.size() >= needed) return {};
  const char* const unit = pool.code.is_set() ? " hosts" : needed == 1 ? " node" : " nodes";
  std::string why = "needs " + std::to_string(needed) + unit + " with disks of class " +
                    pool.disk_class + ", and the cluster has " + std::to_string(places.size()) +
                    "; add such disks, give directories that class with dfsd --class, or choose "
                    "among the classes there are:";
  for (const std::string& name : classes) why += " " + name;
  return refused(request, Code::too_few_nodes, why + " any");
}

// Blocks never move between the classes of a node, so only an empty pool gets another class.
// With a new epoch of its groups, a node takes no block of them before it knows that class.
Result<void> renew_empty_groups(VersionedRows& rows, const ClusterMap& map, const SetPool& request,
                                PoolId pool, Epoch epoch) {
  for (const GroupView& group : map.groups) {
    if (group.pool != pool) continue;
    if (group.used) {
      return refused(request, Code::conflict,
                     "has held data, so it cannot move to other disks; create a pool with that "
                     "class, and use: dfsctl pool move");
    }
    DFS_VALUE(GroupRow row, rows.require<GroupRow>(keys::group(group.group)));
    row.epoch = row.fenced = epoch;
    rows.put(keys::group(group.group), std::move(row));
  }
  return {};
}

// For a pool that names a class.
Result<void> take_class(VersionedRows& rows, const SetPool& request, const PoolRow& before,
                        const PoolRow& after) {
  const bool is_new = after.disk_class != before.disk_class;
  if (!is_new && after.replicas == before.replicas) return {};
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  const ClusterMap& map = cluster.map();
  if (is_new) DFS_CHECK(renew_empty_groups(rows, map, request, after.id, map.epoch + 1));
  return check_class(map, request, after);
}

// A move may have waited for a further member that the pool no longer wants.
Result<void> finish_moves_of(VersionedRows& rows, const ClusterMap& map, PoolId pool,
                             uint32_t replicas, Epoch epoch) {
  for (const GroupView& group : map.groups) {
    if (group.pool != pool || group.leaving.empty()) continue;
    DFS_VALUE(GroupRow row, rows.require<GroupRow>(keys::group(group.group)));
    DFS_VALUE(const bool has_ended, finish_group_move(rows, group.group, row, epoch, replicas));
    if (has_ended) rows.put(keys::group(group.group), std::move(row));
  }
  return {};
}

Result<PoolRow> pool_before(VersionedRows& rows, const SetPool& request) {
  auto there = rows.get<PoolRow>(keys::pool(request.name));
  if (!there) return there.error();
  if (!request.create) {
    if (*there) return **there;
    return refused(request, Code::not_found, "does not exist; dfsctl pool create makes one");
  }
  if (*there) return refused(request, Code::exists, "exists already");
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  DFS_VALUE(const PoolId id, next_pool_number(rows, cluster));
  return PoolRow{kReplicasDefault, 1, kGroupsDefault, id};
}

// Clients of earlier releases read no frames. So a pool that they could read gets none by itself.
Result<void> take_format(const SetPool& request, PoolRow& pool) {
  if (request.compress != PoolSwitch::as_it_is) pool.compress = request.compress == PoolSwitch::on;
  if (pool.compress && request.frames == PoolSwitch::off)
    return refused(request, Code::invalid, "compresses, so it needs frames");
  if (pool.frames && request.frames == PoolSwitch::off) pool.had_frames = true;
  if (pool.compress || (request.create && request.encrypted)) pool.frames = true;
  if (request.frames != PoolSwitch::as_it_is) pool.frames = request.frames == PoolSwitch::on;
  return {};
}

std::map<std::string, std::string> pool_event_fields(const std::string& name, const PoolRow& pool) {
  std::map<std::string, std::string> fields = {{"pool", name},
                                               {"replicas", std::to_string(pool.replicas)},
                                               {"min_copies", std::to_string(pool.min_copies)},
                                               {"groups", std::to_string(pool.groups)},
                                               {"encrypted", pool.key != 0 ? "yes" : "no"}};
  if (pool.code.is_set()) fields["code"] = pool.code.text();
  if (pool.compress) fields["compress"] = "yes";
  return fields;
}

}  // namespace

Result<SetPoolReply> set_pool(VersionedRows& rows, const SetPool& asked) {
  SetPool request = asked;
  if (rows.level() < kCodesLevel) request.code = {};
  if (rows.level() < kCodesLevel) request.disk_class.clear();
  if (const char* why = bad_name(request.name); why != nullptr) {
    return refused(request, Code::invalid, std::string("cannot be named so: ") + why);
  }
  auto before = pool_before(rows, request);
  if (!before) return before.error();
  auto after = wanted(request, *before, rows.level() >= kFencingLevel);
  if (!after) return after.error();
  if (rows.level() >= kFencingLevel) DFS_CHECK(take_format(request, *after));
  if (!after->disk_class.empty()) DFS_CHECK(take_class(rows, request, *before, *after));
  if (after->code != before->code) DFS_CHECK(check_nodes_for(rows, after->code));
  const uint32_t added = request.create ? after->groups : after->groups - before->groups;
  DFS_CHECK(add_groups(rows, request, *after, added));
  const PoolId id = after->id;
  if (!request.create && same(*before, *after)) return SetPoolReply{id, rows.receipt()};
  if (after->key != before->key) add_pool_key(rows, request.kept, id);
  std::map<std::string, std::string> fields = pool_event_fields(request.name, *after);
  if (after->disk_class != before->disk_class) fields["class"] = request.disk_class;
  rows.note(request.create ? "pool-created" : "pool-changed", std::move(fields));
  if (!request.create && after->replicas < before->replicas) {
    DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
    DFS_CHECK(finish_moves_of(rows, cluster.map(), id, after->replicas, cluster.map().epoch + 1));
  }
  // Files may have come from a pool that was as safe as this one until now.
  if (!request.create && after->replicas > before->replicas && rows.level() >= kSafeDefaultsLevel) {
    DFS_CHECK(mark_all_followers(rows));
  }
  rows.put(keys::pool(request.name), std::move(*after));
  auto grown = grow_map_epoch(rows);
  if (!grown) return grown.error();
  return SetPoolReply{id, rows.receipt()};
}

// The row of a pool that a rebuild has found may have another count than the map.
Result<Done> grow_pool(VersionedRows& rows, const GrowPool& command) {
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  const PoolView* const pool = cluster.pool_named(command.pool);
  if (pool == nullptr) return Done{};
  const auto bands = std::ranges::count_if(cluster.map().groups, [&](const GroupView& group) {
    return group.pool == pool->id && group.slot == 0;
  });
  if (bands != command.groups) return Done{};
  DFS_VALUE(PoolRow row, rows.require<PoolRow>(keys::pool(command.pool)));
  SetPool request;
  request.name = command.pool;
  DFS_CHECK(add_groups(rows, request, row, command.groups));
  row.groups = 2 * command.groups;
  rows.note("pool-changed", pool_event_fields(command.pool, row));
  rows.put(keys::pool(command.pool), std::move(row));
  DFS_CHECK(grow_map_epoch(rows));
  return Done{};
}

}  // namespace dfs
