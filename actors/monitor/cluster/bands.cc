#include "actors/monitor/cluster/bands.h"

#include <algorithm>
#include <span>

namespace dfs {

namespace {

template <class T>
void append(std::vector<T>& all, const std::vector<T>& more) {
  all.insert(all.end(), more.begin(), more.end());
}

std::span<const GroupView> slots_from(const std::vector<GroupView>& groups, GroupId band) {
  const auto first = static_cast<size_t>(find_group(groups, band) - groups.data());
  size_t count = 1;
  while (first + count < groups.size() && groups[first + count].slot != 0) ++count;
  return std::span(groups).subspan(first, count);
}

// The member of each slot; 0: it has none.
std::vector<NodeId> seat(std::span<const GroupView> slots, std::vector<NodeId> waiting) {
  std::vector<NodeId> seats(slots.size());
  const auto seat_where = [&](const auto& suits) {
    for (const GroupView& slot : slots) {
      const auto node = std::ranges::find_if(waiting, [&](NodeId id) { return suits(slot, id); });
      if (seats[slot.slot] != 0 || node == waiting.end()) continue;
      seats[slot.slot] = *node;
      waiting.erase(node);
    }
  };
  seat_where([](const GroupView& slot, NodeId node) { return slot.has_member(node); });
  seat_where([](const GroupView& slot, NodeId node) { return slot.is_leaving(node); });
  seat_where([](const GroupView& slot, NodeId) { return !slot.members.empty(); });
  seat_where([](const GroupView&, NodeId) { return true; });
  return seats;
}

}  // namespace

std::vector<GroupView> join_bands(const std::vector<GroupView>& groups) {
  std::vector<GroupView> joined;
  for (const GroupView& group : groups) {
    if (group.slot == 0) {
      joined.push_back(group);
      continue;
    }
    GroupView& band = joined.back();
    band.used = band.used || group.used;
    append(band.members, group.members);
    append(band.leaving, group.leaving);
    append(band.lacking, group.lacking);
  }
  return joined;
}

std::vector<BalanceGroup> join_bands(const std::vector<GroupView>& groups,
                                     std::vector<BalanceGroup> of_each) {
  std::vector<BalanceGroup> joined;
  for (BalanceGroup& group : of_each) {
    if (find_group(groups, group.group)->slot == 0) {
      joined.push_back(std::move(group));
      continue;
    }
    BalanceGroup& band = joined.back();
    band.bytes = std::max(band.bytes, group.bytes);
    band.padding = std::max(band.padding, group.padding);
    band.free = band.free && group.free;
    band.used = band.used || group.used;
    append(band.members, group.members);
    append(band.hopeless, group.hopeless);
  }
  return joined;
}

std::vector<GroupMembers> split_bands(const std::vector<GroupView>& groups,
                                      std::vector<GroupMembers> changes) {
  std::vector<GroupMembers> split;
  for (GroupMembers& change : changes) {
    const std::span<const GroupView> slots = slots_from(groups, change.group);
    if (slots.size() == 1) {
      split.push_back(std::move(change));
      continue;
    }
    const std::vector<NodeId> seats = seat(slots, std::move(change.members));
    for (const GroupView& slot : slots) {
      GroupMembers now{slot.group, {}};
      if (seats[slot.slot] != 0) now.members.push_back(seats[slot.slot]);
      if (now.members != slot.members) split.push_back(std::move(now));
    }
  }
  return split;
}

std::vector<GroupMembers> place_groups(const std::vector<PlacementNode>& nodes,
                                       const std::vector<GroupView>& groups,
                                       const std::vector<PoolView>& pools, PlacementOf which,
                                       const std::string& disk_class) {
  PoolWidths widths;
  std::set<PoolId> coded;
  for (const PoolView& pool : pools) {
    if (pool.code.is_set()) coded.insert(static_cast<PoolId>(widths.size()));
    widths.push_back(pool.redundancy().nodes());
  }
  std::vector<GroupView> joined = join_bands(groups);
  // placement() wants the place of each pool in the list, because the numbers have gaps.
  for (GroupView& group : joined) {
    group.pool = static_cast<PoolId>(find_pool(pools, group.pool) - pools.data());
  }
  std::erase_if(joined,
                [&](const GroupView& group) { return pools[group.pool].disk_class != disk_class; });
  return split_bands(groups, placement(nodes, joined, widths, which, coded));
}

}  // namespace dfs
