#include "actors/storage/known_bands.h"

#include <algorithm>

namespace dfs::storage {

namespace {

Error wait_for_map(Membership& membership) {
  membership.want_map();
  return Error{Code::busy, "this node does not know that map yet; ask again in a moment", {}, 200};
}

void add_holders(const Membership& membership, const GroupView& slot, GroupRoute& route) {
  route.epoch = std::max(route.epoch, slot.epoch);
  for (const bool leaving : {false, true}) {
    for (const NodeId holder : leaving ? slot.leaving : slot.members) {
      const NodeView* const node = membership.node(holder);
      if (node == nullptr) continue;
      route.members.push_back({holder, node->endpoint, node->state == NodeState::up,
                               !slot.lacks(holder), leaving, slot.slot, slot.epoch});
    }
  }
}

}  // namespace

Result<CodedRoute> find_band(Membership& membership, GroupId whole) {
  const GroupView* const first = membership.group(whole & ~kWholeBand);
  if (first == nullptr) return wait_for_map(membership);
  CodedRoute band{membership.code_of(*first), {first->group, 0, {}}};
  if (!band.code.is_set() || first->slot != 0) {
    return Error{Code::invalid, "no band begins at group " + std::to_string(first->group)};
  }
  for (uint32_t slot = 0; slot < band.code.slots(); ++slot) {
    const GroupView* const group = membership.group(first->group + slot);
    if (group != nullptr) add_holders(membership, *group, band.route);
  }
  return band;
}

Result<CodedRoute> band_to_write(Membership& membership, const WriteBlock& first) {
  DFS_VALUE(CodedRoute band, find_band(membership, first.group));
  GroupRoute& route = band.route;
  const std::string name = "the band of group " + std::to_string(route.group);
  if (first.epoch > route.epoch) return wait_for_map(membership);
  if (first.epoch < route.epoch) {
    return Error{Code::stale_map,
                 name + " has changed; ask for a new plan",
                 {{"epoch", std::to_string(route.epoch)}, {"group", std::to_string(first.group)}}};
  }
  std::erase_if(route.members, [&](const GroupMember& member) {
    return member.leaving || (member.node != membership.identity().node &&
                              !std::ranges::contains(first.chain, member.node, &ChainNode::node));
  });
  const PoolView& pool = *find_pool(membership.map().pools, membership.group(route.group)->pool);
  const uint32_t needed = pool.redundancy().nodes_for(pool.min_copies);
  if (route.members.size() >= needed) return band;
  return Error{Code::too_few_nodes,
               name + " has " + std::to_string(route.members.size()) +
                   " nodes that answer, and a write needs " + std::to_string(needed) +
                   "; start the nodes that are down",
               {{"pool", pool.name}},
               500};
}

}  // namespace dfs::storage
