#include "actors/monitor/vault/shapes.h"

#include <algorithm>
#include <set>

#include "actors/monitor/cluster/numbers.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/vault/operations.h"

namespace dfs {

namespace {

// Its blocks cannot stay in groups with copies on any disk.
bool needs_own_groups(const PoolRow& pool) {
  return pool.code.is_set() || !pool.disk_class.empty();
}

// Copies need a node each, and shards a host each.
uint32_t places_for(const ClusterView& cluster, const PoolRow& pool) {
  std::set<std::string> places;
  for (const NodeView& node : cluster.map().nodes) {
    const bool has_disks = pool.disk_class.empty() || node.has_class(pool.disk_class);
    if (node.standing != NodeStanding::in || !has_disks) continue;
    const bool by_host = pool.code.is_set() && !node.host.empty();
    places.insert(by_host ? node.host : "/" + std::to_string(node.node));
  }
  return static_cast<uint32_t>(places.size());
}

bool has_all_places(const ClusterView& cluster, const PoolRow& wanted) {
  return places_for(cluster, wanted) >= wanted.redundancy().nodes();
}

uint32_t copies_meanwhile(const ClusterView& cluster, const PoolRow& wanted) {
  return std::min({wanted.replicas, places_for(cluster, PoolRow()), uint32_t{kReplicasMax}});
}

// The groups with copies go to a new pool, which the job "move" empties. So the pool keeps its
// number and its name, and all that names it stays right.
Result<void> give_own_groups(VersionedRows& rows, const ClusterView& cluster,
                             const WantedShape& wanted, PoolRow& pool, ShapesRow& shapes) {
  const uint32_t slots = wanted.pool.code.slots();
  uint32_t bands = wanted.pool.groups;
  while (bands > 0 && cluster.map().groups.size() + size_t{bands} * slots > kBatchMax) bands /= 2;
  if (bands == 0) {
    return Error{Code::too_large, "the cluster has too many groups for the pool " + wanted.name};
  }
  PoolRow stand_in = pool;
  stand_in.retired = true;  // as soon as none of its groups is used
  DFS_VALUE(stand_in.id, next_pool_number(rows, cluster));
  DFS_VALUE(const Epoch epoch, grow_map_epoch(rows));
  for (const GroupView& group : cluster.map().groups) {
    if (group.pool != pool.id) continue;
    DFS_VALUE(GroupRow row, rows.require<GroupRow>(keys::group(group.group)));
    row.pool = stand_in.id;
    row.epoch = epoch;
    rows.put(keys::group(group.group), std::move(row));
  }
  const GroupId first = next_group_number(rows, cluster);
  for (uint32_t i = 0; i < bands * slots; ++i) {
    GroupRow row;
    row.pool = pool.id;
    row.slot = i % slots;
    rows.put(keys::group(first + i), std::move(row));
  }
  const std::string suffix = ".restored-" + std::to_string(cluster.incarnation());
  std::string name = wanted.name.substr(0, kNameBytesMax - 2 * suffix.size()) + suffix;
  if (cluster.pool_named(name) != nullptr) name += "-" + std::to_string(stand_in.id);
  rows.put(keys::pool(name), stand_in);
  shapes.stand_ins.push_back({stand_in.id, pool.id});
  pool = wanted.pool;
  pool.key = stand_in.key;
  pool.frames = stand_in.frames;
  pool.compress = stand_in.compress;
  pool.groups = bands;
  pool.retired = false;
  return {};
}

}  // namespace

Result<void> lose_shapes(VersionedRows& rows, const ClusterView& cluster) {
  DFS_VALUE(ShapesRow shapes, shapes_of(rows));
  DFS_VALUE(const ClusterRow own, rows.require<ClusterRow>(keys::cluster()));
  for (const GroupView& group : cluster.map().groups) {
    const std::string key = keys::group(group.group);
    DFS_VALUE(const GroupRow row, rows.require<GroupRow>(key));
    GroupRow empty;
    empty.epoch = empty.fenced = row.epoch;
    empty.pool = row.pool;
    empty.slot = row.slot;
    // A layout names only the first slot of each band.
    const bool stays = row.slot == 0 || cluster.pool_of(group).retired;
    stays ? rows.put(key, std::move(empty)) : rows.erase<GroupRow>(key);
  }
  for (const PoolView& view : cluster.map().pools) {
    if (view.retired) continue;
    DFS_VALUE(PoolRow pool, rows.require<PoolRow>(keys::pool(view.name)));
    WantedShape wanted{view.name, pool};
    if (own.grows && view.name == kDefaultPool) wanted.pool.replicas = std::max(pool.replicas, 2u);
    const bool is_known = std::ranges::contains(shapes.wanted, view.name, &WantedShape::name);
    const bool is_stand_in = shapes.meant(view.id) != view.id;
    if (!is_known && !is_stand_in && (wanted.pool.replicas > 1 || needs_own_groups(pool))) {
      shapes.wanted.push_back(std::move(wanted));
    }
    pool.replicas = pool.min_copies = 1;
    pool.retired = pool.retired && is_stand_in;
    pool.code = {};
    pool.disk_class.clear();
    rows.put(keys::pool(view.name), std::move(pool));
  }
  rows.put(keys::kShapes, std::move(shapes));
  return {};
}

bool can_regain(const ClusterView& cluster, const WantedShape& wanted) {
  return has_all_places(cluster, wanted.pool) ||
         cluster.pool(wanted.pool.id).replicas < copies_meanwhile(cluster, wanted.pool);
}

std::string shape_text(const ClusterView& cluster, const WantedShape& wanted) {
  const PoolRow& pool = wanted.pool;
  const auto copies = [](uint32_t count) {
    return std::to_string(count) + (count == 1 ? " copy" : " copies");
  };
  const uint32_t needed = pool.redundancy().nodes();
  return "since the restore, the pool " + wanted.name + " keeps " +
         copies(cluster.pool(pool.id).replicas) + "; it gets " +
         (pool.code.is_set() ? "the code " + pool.code.text() : copies(pool.replicas)) +
         " when the cluster has " + std::to_string(needed) +
         (needed == 1 ? " machine" : " machines") +
         (pool.disk_class.empty() ? "" : " with disks of class " + pool.disk_class);
}

Result<Done> regain_shape(VersionedRows& rows, const RegainShape& command) {
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  DFS_VALUE(ShapesRow shapes, shapes_of(rows));
  const auto found = std::ranges::find(shapes.wanted, command.pool, &WantedShape::name);
  if (found == shapes.wanted.end() || !can_regain(cluster, *found)) return Done{};
  const WantedShape wanted = *found;
  const bool is_done = has_all_places(cluster, wanted.pool);
  if (is_done) shapes.wanted.erase(found);
  DFS_VALUE(PoolRow pool, rows.require<PoolRow>(keys::pool(wanted.name)));
  if (is_done && needs_own_groups(wanted.pool)) {
    DFS_CHECK(give_own_groups(rows, cluster, wanted, pool, shapes));
  } else {
    // Until the repair has added the new copy, a write must do without it.
    pool.replicas = std::max(pool.replicas, copies_meanwhile(cluster, wanted.pool));
    const uint32_t most = is_done ? pool.replicas : pool.replicas - 1;
    pool.min_copies = std::max(pool.min_copies, std::min(wanted.pool.min_copies, most));
    DFS_CHECK(grow_map_epoch(rows));
  }
  rows.note("pool-changed", {{"pool", wanted.name},
                             {"replicas", std::to_string(pool.replicas)},
                             {"min_copies", std::to_string(pool.min_copies)},
                             {"groups", std::to_string(pool.groups)}});
  rows.put(keys::pool(wanted.name), std::move(pool));
  rows.put(keys::kShapes, std::move(shapes));
  return Done{};
}

}  // namespace dfs
