#include "actors/monitor/rows/cluster_view.h"

#include <algorithm>

namespace dfs {

namespace {

// Calls visit(number in the key, row) for every row of one kind.
template <Fielded R, class Visit>
Result<void> each_row(Rows& rows, char kind, const Visit& visit) {
  std::optional<Error> failed;
  const std::string prefix(1, kind);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    auto row = decode<R>(value);
    if (!row) {
      failed = row.error();
      return false;
    }
    visit(read_u32(key, 1), *row);
    return true;
  }));
  if (failed) return *failed;
  return {};
}

Result<void> load_pools(Rows& rows, ClusterMap& map) {
  std::optional<Error> failed;
  const std::string prefix(1, keys::kPool);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    auto row = decode<PoolRow>(value);
    if (!row) {
      failed = row.error();
      return false;
    }
    map.pools.push_back({std::string(key.substr(1)), row->replicas, row->min_copies, row->groups,
                         row->id, row->key != 0, row->code, row->disk_class, row->retired,
                         row->frames, row->compress});
    return true;
  }));
  if (failed) return *failed;
  std::sort(map.pools.begin(), map.pools.end(),
            [](const PoolView& a, const PoolView& b) { return a.id < b.id; });
  return {};
}

}  // namespace

ClusterView::ClusterView(ClusterMap map) : map_(std::move(map)) {
  for (size_t i = 0; i < map_.nodes.size(); ++i) nodes_[map_.nodes[i].node] = i;
}

Result<ClusterView> ClusterView::load(Rows& rows) {
  ClusterMap map;
  auto cluster = rows.get<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  if (!*cluster) return ClusterView();
  map.cluster = (*cluster)->cluster;
  map.epoch = (*cluster)->map_epoch;
  DFS_CHECK(load_pools(rows, map));
  std::set<NodeId> invited_heads;
  bool has_old_nodes = false;
  bool nodes_know_frames = true;
  DFS_CHECK(each_row<NodeRow>(rows, keys::kNode, [&](NodeId node, const NodeRow& row) {
    has_old_nodes |= row.state == NodeState::up && row.feature_level < kWholeBlocksLevel;
    nodes_know_frames &= row.feature_level >= kFramesLevel;
    if (row.welcome == Welcome::head) invited_heads.insert(node);
    map.nodes.push_back({node, row.uuid, row.endpoint, row.host, row.rack, row.state,
                         row.total_bytes, row.standing, row.key, row.classes});
  }));
  DFS_CHECK(each_row<GroupRow>(rows, keys::kGroup, [&](GroupId group, const GroupRow& row) {
    map.groups.push_back(
        {group, row.epoch, row.members, row.used, row.pool, row.leaving, row.lacking, row.slot});
  }));
  auto heads = rows.get<HeadsRow>(keys::heads());
  if (!heads) return heads.error();
  if (*heads) map.heads = std::move((*heads)->heads);
  ClusterView view(std::move(map));
  view.has_old_nodes_ = has_old_nodes;
  view.nodes_know_frames_ = nodes_know_frames;
  if (*heads) view.voters_ = (*heads)->voters;
  if (*heads) view.level_ = (*heads)->level;
  auto rebuild = rows.get<RebuildRow>(keys::rebuild());
  if (!rebuild) return rebuild.error();
  view.authentication_ = (*cluster)->authentication;
  view.new_users_ = (*cluster)->new_users;
  view.grant_key_ = (*cluster)->grant_key.bytes;
  view.grant_step_ms_ = (*cluster)->grant_turn_ms;
  if (view.grant_step_ms_ == 0) view.grant_step_ms_ = (*cluster)->grant_drop_ms;
  if (*rebuild && (*rebuild)->active) view.recovery_ = (*rebuild)->kind;
  view.incarnation_ = (*cluster)->incarnation;
  view.invited_heads_ = std::move(invited_heads);
  for (const GroupView& group : view.map_.groups) view.end_retirement(group);
  DFS_CHECK(view.load_machines(rows));
  return view;
}

Result<void> ClusterView::load_machines(Rows& rows) {
  DFS_VALUE(const auto servers, rows.first_keys(std::string(keys::kServers), SIZE_MAX));
  for (const std::string& key : servers) {
    DFS_VALUE(servers_[read_u32(key, keys::kServers.size())], rows.require<ServerRow>(key));
  }
  DFS_VALUE(const auto maintenance, rows.get<MaintenanceRow>(keys::kMaintenance));
  maintenance_ = maintenance.value_or(MaintenanceRow());
  std::erase_if(maintenance_.nodes, [this](NodeId id) { return node(id) == nullptr; });
  return {};
}

void ClusterView::end_retirement(const GroupView& group) {
  if (!group.used) return;
  const auto pool = std::ranges::lower_bound(map_.pools, group.pool, {}, &PoolView::id);
  if (pool != map_.pools.end() && pool->id == group.pool) pool->retired = false;
}

ServerRow ClusterView::server(NodeId id) const {
  const auto found = servers_.find(id);
  return found == servers_.end() ? ServerRow() : found->second;
}

NodeId ClusterView::server_of(MemberId head) const {
  for (const auto& [id, row] : servers_) {
    if (head != 0 && row.head == head) return id;
  }
  return 0;
}

const MaintenanceRow* ClusterView::maintenance(int64_t now_ms) const {
  return !maintenance_.nodes.empty() && now_ms < maintenance_.until_ms ? &maintenance_ : nullptr;
}

bool ClusterView::is_maintained(NodeId id, int64_t now_ms) const {
  return maintenance(now_ms) != nullptr && maintenance_.has(id);
}

void ClusterView::set_group(GroupId id, const GroupRow& row) {
  const GroupView* const known = group(id);
  DFS_ASSERT(known != nullptr);
  map_.groups[static_cast<size_t>(known - map_.groups.data())] = {
      id, row.epoch, row.members, row.used, row.pool, row.leaving, row.lacking, row.slot};
  end_retirement(*known);
}

const NodeView* ClusterView::node(NodeId id) const {
  const auto found = nodes_.find(id);
  return found == nodes_.end() ? nullptr : &map_.nodes[found->second];
}

const NodeView* ClusterView::node_of_uuid(const std::string& uuid) const {
  const auto found = std::find_if(map_.nodes.begin(), map_.nodes.end(),
                                  [&](const NodeView& node) { return node.uuid == uuid; });
  return found == map_.nodes.end() ? nullptr : &*found;
}

const GroupView* ClusterView::group(GroupId id) const {
  return find_group(map_.groups, id);
}

std::span<const GroupView> ClusterView::band_of(const GroupView& group) const {
  return {find_group(map_.groups, group.band()), pool_of(group).code.slots()};
}

const PoolView& ClusterView::pool(PoolId id) const {
  static const PoolView none;
  if (map_.pools.empty()) return none;
  const PoolView* const found = find_pool(map_.pools, id);
  return found != nullptr ? *found : map_.pools.front();
}

const PoolView* ClusterView::pool_named(const std::string& name) const {
  const auto found = std::find_if(map_.pools.begin(), map_.pools.end(),
                                  [&](const PoolView& pool) { return pool.name == name; });
  return found == map_.pools.end() ? nullptr : &*found;
}

const PoolView& ClusterView::pool_or_default(const std::string& name) const {
  const PoolView* const named = name.empty() ? nullptr : pool_named(name);
  return named != nullptr ? *named : pool(0);
}

bool ClusterView::is_up(NodeId id) const {
  const NodeView* view = node(id);
  return view != nullptr && view->state == NodeState::up;
}

GroupRoute ClusterView::route(GroupId id, const std::vector<NodeId>& shun) const {
  GroupRoute route;
  route.group = id;
  const GroupView* view = group(id);
  if (view == nullptr) return route;
  const auto add = [&](const GroupView& slot, NodeId holder, bool leaving) {
    const NodeView* known = node(holder);
    if (known == nullptr) return;
    const bool shunned = std::find(shun.begin(), shun.end(), holder) != shun.end();
    route.members.push_back({holder, known->endpoint, is_up(holder) && !shunned,
                             !slot.lacks(holder), leaving, slot.slot, slot.epoch});
  };
  for (const GroupView& slot : band_of(*view)) {
    route.epoch = std::max(route.epoch, slot.epoch);
    for (const NodeId member : slot.members) add(slot, member, false);
    for (const NodeId member : slot.leaving) add(slot, member, true);
  }
  return route;
}

}  // namespace dfs
