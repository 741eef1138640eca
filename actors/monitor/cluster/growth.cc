#include "actors/monitor/cluster/growth.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr uint64_t kCrowdedPart = 4;        // of a node's share; a larger group has an excess
constexpr uint64_t kCrowdedMeans = 2;       // if it is also so many times the mean of its pool
constexpr double kFineBelow = 2.0 / 3;      // of the space in use
constexpr uint64_t kGroupsOfFineNode = 16;  // with less data, the balance gets no finer

struct PoolSize {
  const PoolView* pool = nullptr;
  size_t nodes = 0;  // that stay, and have its class
  size_t bands = 0;
  uint64_t band_bytes = 0;  // the sum of GroupBytes
  bool used = false;

  size_t groups() const { return bands * pool->code.slots(); }
  size_t places() const { return bands * pool->redundancy().nodes(); }
  uint64_t bytes() const { return band_bytes * pool->redundancy().nodes(); }
  uint64_t mean_band_bytes() const { return band_bytes / std::max<size_t>(bands, 1); }
};

uint64_t bytes_in(const GroupBytes& sizes, GroupId group) {
  const auto found = sizes.find(group);
  return found == sizes.end() ? 0 : found->second;
}

std::map<PoolId, PoolSize> pool_sizes(const ClusterMap& map, const GroupBytes& sizes) {
  std::map<PoolId, PoolSize> pools;
  for (const PoolView& pool : map.pools) {
    const auto nodes = std::ranges::count_if(map.nodes, [&](const NodeView& node) {
      return node.standing == NodeStanding::in && node.has_class(pool.disk_class);
    });
    pools[pool.id] = {&pool, static_cast<size_t>(nodes)};
  }
  for (const GroupView& group : map.groups) {
    const auto pool = pools.find(group.pool);
    if (group.slot != 0 || pool == pools.end()) continue;
    ++pool->second.bands;
    pool->second.band_bytes += bytes_in(sizes, group.group);
    pool->second.used = pool->second.used || group.used;
  }
  return pools;
}

// A pool never gives groups back. So one with little data must not take those that others need.
bool deserves_double(const PoolSize& size, uint64_t all_bytes, const GrowthSettings& settings) {
  if (2 * size.groups() <= kGroupsOfAnyPool) return true;
  if (size.mean_band_bytes() < std::max<uint64_t>(settings.group_bytes_min, 1)) return false;
  const double share = static_cast<double>(size.bytes()) / static_cast<double>(all_bytes);
  return static_cast<double>(2 * size.groups()) <= share * kGrownGroupsMax;
}

}  // namespace

std::optional<GrowPool> pool_to_grow(const ClusterMap& map, const GroupBytes& sizes,
                                     const GrowthSettings& settings) {
  const std::map<PoolId, PoolSize> pools = pool_sizes(map, sizes);
  uint64_t all_bytes = 0;
  for (const auto& [id, size] : pools) all_bytes += size.bytes();
  const PoolSize* neediest = nullptr;
  for (const auto& [id, size] : pools) {
    const bool needs = size.used && settings.applies_to(size.nodes) &&
                       size.places() < size.nodes * settings.groups_per_node;
    const bool fits = map.groups.size() + size.groups() <= kGrownGroupsMax;
    if (!needs || !fits || !deserves_double(size, all_bytes, settings)) continue;
    if (neediest == nullptr || size.places() * neediest->nodes < neediest->places() * size.nodes) {
      neediest = &size;
    }
  }
  if (neediest == nullptr) return std::nullopt;
  return GrowPool{neediest->pool->name, static_cast<uint32_t>(neediest->bands)};
}

Crowding crowding_of(const ClusterMap& map, const GroupBytes& sizes,
                     const GrowthSettings& settings) {
  const std::map<PoolId, PoolSize> pools = pool_sizes(map, sizes);
  std::map<std::string, uint64_t> class_bytes;
  for (const auto& [id, size] : pools) class_bytes[size.pool->disk_class] += size.bytes();
  Crowding crowding;
  for (const auto& [group, bytes] : sizes) {
    const GroupView* const view = find_group(map.groups, group);
    if (view == nullptr || !pools.contains(view->pool)) continue;
    const PoolSize& size = pools.at(view->pool);
    if (size.nodes == 0 || !settings.applies_to(size.nodes)) continue;
    const uint64_t share = class_bytes[size.pool->disk_class] / size.nodes;
    const uint64_t limit = std::max({share / kCrowdedPart, kCrowdedMeans * size.mean_band_bytes(),
                                     kCrowdedPart * settings.group_bytes_min});
    const uint64_t goal = limit / 4 * 3;
    if (bytes > goal) crowding.full[group] = goal;
    crowding.has_excess = crowding.has_excess || bytes > limit;
  }
  return crowding;
}

double fineness_for(const std::vector<BalanceNode>& nodes, const std::vector<BalanceGroup>& groups,
                    const GrowthSettings& settings) {
  if (nodes.empty() || !settings.applies_to(nodes.size())) return 1;
  uint64_t total = 1;
  uint64_t used = 0;
  std::vector<double> others;
  for (const BalanceNode& node : nodes) {
    total += node.total;
    used += node.others;
    others.push_back(static_cast<double>(node.others) / static_cast<double>(node.total + 1));
  }
  for (const BalanceGroup& group : groups) used += group.bytes * group.members.size();
  used = std::max(used, nodes.size() * kGroupsOfFineNode * settings.group_bytes_min);
  const double by_data = static_cast<double>(used) / static_cast<double>(total) / kFineBelow;
  // What others keep on the same disks is no reason to move data earlier.
  const double by_others =
      (std::ranges::max(others) - std::ranges::min(others)) / BalanceGoal().gap;
  return std::min(1.0, std::max(by_data, by_others));
}

}  // namespace dfs
