#include "actors/monitor/cluster/pool_room.h"

#include <algorithm>
#include <cstdio>

namespace dfs {

namespace {

constexpr uint64_t kUnknownRoom = uint64_t{1} << 50;
constexpr uint64_t kBlockOverhead = 16 << 10;  // its header, its checksums and their alignment

}  // namespace

std::string amount(uint64_t bytes) {
  constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};
  size_t unit = 0;
  auto value = static_cast<double>(bytes);
  for (; value >= 1024 && unit + 1 < std::size(kUnits); ++unit) value /= 1024;
  char text[32];
  std::snprintf(text, sizeof text, value < 10 && unit > 0 ? "%.1f %s" : "%.0f %s", value,
                kUnits[unit]);
  return text;
}

bool PoolRoom::serves(const NodeView& node) const {
  return node.state == NodeState::up && disks_.is_on(node);
}

uint64_t PoolRoom::room_of(NodeId node) const {
  const std::optional<ClassSpace> space = disks_.space(node);
  if (!disks_.accepts_writes(node) && (!frees_ || !space)) return 0;
  if (!space) return kUnknownRoom;
  const uint64_t kept =
      kBlockOverhead + space->kept.for_node + (frees_ ? 0 : space->kept.for_repairs);
  return std::min(kUnknownRoom, space->free_bytes() - std::min(space->free_bytes(), kept));
}

// A writer learns from the node itself whether its block fits.
bool PoolRoom::takes(NodeId node, uint64_t block_bytes) const {
  if (!frees_) return disks_.accepts_writes(node);
  return room_of(node) > block_bytes / pool_.redundancy().nodes_to_read();
}

Result<uint64_t> PoolRoom::largest_block(uint32_t copies) const {
  const Redundancy redundancy = pool_.redundancy();
  std::optional<uint64_t> largest;
  for (const GroupView& group : cluster_.map().groups) {
    if (group.pool != pool_.id || group.slot != 0) continue;
    uint64_t least = kUnknownRoom;
    uint32_t up = 0;
    for (const GroupView& slot : cluster_.band_of(group)) {
      for (const NodeId member : slot.members) {
        if (!cluster_.is_up(member)) continue;
        least = std::min(least, room_of(member));
        ++up;
      }
    }
    if (up >= redundancy.nodes_for(copies)) largest = std::max(largest.value_or(0), least);
  }
  if (largest) return *largest * redundancy.nodes_to_read();
  return Error{Code::too_few_nodes,
               "each group of the pool " + pool_.name +
                   " lacks a node, or has one that is down; see dfsctl node list"};
}

// A node gets at most one copy or shard of each block.
Result<void> PoolRoom::check_fits(uint64_t bytes) const {
  const Redundancy redundancy = pool_.redundancy();
  const uint64_t on_one_node = bytes / redundancy.nodes_to_read() + 1;
  size_t nodes = 0;
  uint64_t room = 0;
  for (const NodeView& node : cluster_.map().nodes) {
    if (!serves(node)) continue;
    ++nodes;
    room += std::min(room_of(node.node), on_one_node);
  }
  const std::string name = "the pool " + pool_.name;
  if (nodes < redundancy.nodes()) {
    return Error{Code::too_few_nodes, name + " needs " + std::to_string(redundancy.nodes()) +
                                          " storage nodes, and " + std::to_string(nodes) +
                                          " of its nodes are up; see dfsctl node list"};
  }
  const uint64_t needed = on_one_node * redundancy.nodes();
  if (room >= needed) return {};
  return Error{Code::no_space, name + " lacks space: the content takes " + amount(needed) +
                                   " there, and " + amount(room) +
                                   " are free for it; remove files, or add disks"};
}

bool PoolRoom::has_full_node() const {
  return std::ranges::any_of(cluster_.map().nodes, [&](const NodeView& node) {
    return serves(node) && !disks_.accepts_writes(node.node);
  });
}

bool move_frees_space(const PoolView& from, const PoolView& to) {
  constexpr uint64_t kSpace = 1 << 30;
  return from.disk_class == to.disk_class &&
         to.redundancy().content_in(kSpace) > from.redundancy().content_in(kSpace) + kSlotsMax;
}

}  // namespace dfs
