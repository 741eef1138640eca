#include "actors/monitor/content/whole_blocks.h"

#include <algorithm>

#include "actors/monitor/tree/tree.h"

namespace dfs {

namespace {

constexpr const char* kUpgradeForCodes =
    "; upgrade all heads and storage nodes, or use a newer client, or a gateway";

// Such a client would take the first shard for the block, with valid checksums.
Error needs_shard_reader(const std::string& path) {
  return Error{
      Code::unsupported,
      shown(path) + " has an erasure code, and this client reads only copies" + kUpgradeForCodes,
      {{"path", path}}};
}

// A client asks the first member. So the object decides which that is, and the nodes share the
// work.
void make_route_whole(GroupRoute& route, ObjectId object) {
  std::vector<GroupMember> members;
  for (GroupMember& member : route.members) {
    if (std::ranges::contains(members, member.node, &GroupMember::node)) continue;
    member.slot = 0;
    members.push_back(std::move(member));
  }
  if (!members.empty()) {
    const auto first = static_cast<std::ptrdiff_t>((object + route.group) % members.size());
    std::rotate(members.begin(), members.begin() + first, members.end());
  }
  route.members = std::move(members);
  route.group |= kWholeBand;
}

void make_layout_whole(Layout& layout, std::vector<GroupRoute>& routes) {
  const std::vector<GroupId> bands = layout.named_groups();
  for (GroupRoute& route : routes) {
    if (std::ranges::binary_search(bands, route.group)) make_route_whole(route, layout.object);
  }
  for (GroupId& group : layout.groups) group |= kWholeBand;
  for (Override& override : layout.overrides) override.group |= kWholeBand;
  layout.code = {};
}

// Not set unless the group is the whole form of a band.
ErasureCode code_of_whole_band(const ClusterView& cluster, GroupId group) {
  const GroupView* const band = is_whole_band(group) ? cluster.group(group & ~kWholeBand) : nullptr;
  return band == nullptr ? ErasureCode() : cluster.pool_of(*band).code;
}

}  // namespace

Result<void> show_whole_blocks(const ClusterView& cluster, const std::string& path,
                               OpenFileReply& file) {
  if (!file.layout.code.is_set()) return {};
  if (!cluster.serves_whole_blocks()) return needs_shard_reader(path);
  make_layout_whole(file.layout, file.routes);
  return {};
}

Result<void> show_whole_blocks(const ClusterView& cluster, SliceList& list) {
  for (ObjectView& object : list.objects) {
    if (!object.layout.code.is_set()) continue;
    if (!cluster.serves_whole_blocks()) return needs_shard_reader(list.path);
    make_layout_whole(object.layout, list.routes);
  }
  return {};
}

void plan_whole_blocks(PlanFileReply& plan) {
  const Redundancy redundancy = plan.redundancy();
  for (GroupRoute& route : plan.groups) make_route_whole(route, plan.object);
  plan.min_copies = redundancy.nodes_for(plan.min_copies);
  plan.replicas = redundancy.nodes();
  plan.code = {};
}

Error needs_shard_writer(const PoolView& pool) {
  return Error{Code::unsupported,
               "the pool " + shown(pool.name) +
                   " has an erasure code, and this client writes only copies" + kUpgradeForCodes,
               {{"pool", pool.name}}};
}

bool has_whole_bands(const Layout& layout) {
  return std::ranges::any_of(layout.groups, is_whole_band) ||
         std::ranges::any_of(layout.overrides, is_whole_band, &Override::group);
}

Result<void> name_shards(const ClusterView& cluster, Layout& layout,
                         std::vector<GroupWrites>& writes, uint32_t& copies) {
  const std::vector<GroupId> groups = layout.named_groups();
  const ErasureCode code = code_of_whole_band(cluster, groups.front());
  const auto differs = [&](GroupId group) { return code_of_whole_band(cluster, group) != code; };
  if (!code.is_set() || std::ranges::any_of(groups, differs)) {
    return {Code::conflict, "the pool of the file has changed during the upload; put it again"};
  }
  layout.code = code;
  for (GroupId& group : layout.groups) group &= ~kWholeBand;
  for (Override& override : layout.overrides) override.group &= ~kWholeBand;
  for (GroupWrites& band : writes) {
    std::vector<NodeId> by_slot(code.slots());
    for (const NodeId number : band.nodes) {
      const NodeInSlot holder = NodeInSlot::of(number);
      if (holder.slot < by_slot.size()) by_slot[holder.slot] = holder.node;
    }
    band.group &= ~kWholeBand;
    band.nodes = std::move(by_slot);
  }
  copies = Redundancy(0, code).copies_on(copies);
  return {};
}

}  // namespace dfs
