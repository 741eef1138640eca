#include "actors/monitor/census/block_finder.h"

namespace dfs {

namespace {

constexpr uint32_t kStretchBlocks = 128;

std::vector<GroupView> slots_of_band(const ClusterView& cluster, GroupId band) {
  const GroupView* const first = cluster.group(band);
  if (first == nullptr) return {};
  const auto slots = cluster.band_of(*first);
  return {slots.begin(), slots.end()};
}

}  // namespace

// A block may pass from one holder to another between two questions.
Task<Readability> BlockFinder::find(BlockName block) {
  while (true) {
    const std::vector<GroupView> slots = slots_of_band(head_.cluster, block.group);
    if (slots.empty()) co_return Readability::lost;
    const Readability found = DFS_AWAIT(find_in(slots, block));
    if (found == Readability::readable ||
        std::ranges::equal(slots, slots_of_band(head_.cluster, block.group), {}, all_holders_of,
                           all_holders_of))
      co_return found;
  }
}

Task<Readability> BlockFinder::find_in(std::vector<GroupView> slots, BlockName block) {
  const size_t needed = head_.cluster.pool_of(slots.front()).redundancy().nodes_to_read();
  size_t present = 0;
  size_t away = 0;
  for (const GroupView& slot : slots) {
    block.group = slot.group;
    Readability best = Readability::lost;
    const std::vector<NodeId> nodes = all_holders_of(slot);
    for (const NodeId node : nodes) {
      const Readability there = DFS_AWAIT(find_on(node, block));
      best = std::min(best, there);
      if (best == Readability::readable) break;
    }
    present += best == Readability::readable ? 1 : 0;
    away += best == Readability::away ? 1 : 0;
    if (present == needed) co_return Readability::readable;
  }
  co_return present + away >= needed ? Readability::away : Readability::lost;
}

// A list shows that a block is absent only if it is not older than the table.
Task<Readability> BlockFinder::find_on(NodeId node, BlockName block) {
  if (!head_.cluster.is_up(node) || silent_.contains(node)) co_return Readability::away;
  const BlockPlace place(block.object, block.index);
  const std::pair key(block.group, node);
  if (const auto known = lists_.find(key); known != lists_.end()) {
    const Stretch& list = known->second;
    if (std::ranges::binary_search(list.good, place)) co_return Readability::readable;
    if (list.as_of == head_.replica.applied() && list.first <= place && place <= list.last)
      co_return without_copy_on(node);
  }
  Stretch fresh{place, BlockPlace(UINT64_MAX, 0), head_.replica.applied()};
  const Result<ListBlocksReply> page =
      DFS_AWAIT(list_blocks_from(head_.calls, head_.cluster, node, block, kStretchBlocks));
  if (!page) {
    silent_.insert(node);
    co_return Readability::away;
  }
  for (const BlockView& listed : page->blocks) {
    if (!listed.bad) fresh.good.emplace_back(listed.object, listed.index);
    if (page->more) fresh.last = BlockPlace(listed.object, listed.index);
  }
  const bool has_it = std::ranges::binary_search(fresh.good, place);
  if (lists_.size() < lists_max_ || lists_.contains(key)) lists_[key] = std::move(fresh);
  co_return has_it ? Readability::readable : without_copy_on(node);
}

// The disk that the node misses may have the block.
Readability BlockFinder::without_copy_on(NodeId node) {
  const Heartbeat* const beat = head_.members.last(node);
  if (beat == nullptr) silent_.insert(node);
  return beat == nullptr || beat->directories_failed > 0 ? Readability::away : Readability::lost;
}

}  // namespace dfs
