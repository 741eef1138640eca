#include "actors/monitor/leader/block_lists.h"

#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

namespace {

constexpr size_t kObjectPageRows = 512;
constexpr Duration kNodeListAnswer = std::chrono::seconds(5);

ListBlocks list_beginning_at(const BlockName& block) {
  ListBlocks request;
  request.group = request.after_group = block.group;
  request.after_object = block.index == 0 ? block.object - 1 : block.object;
  request.after_index = block.index == 0 ? UINT32_MAX - 1 : block.index - 1;
  return request;
}

}  // namespace

uint64_t blocks_on_nodes(const ObjectRow& object) {
  const bool is_stored = object.state == ObjectState::live && object.absence == Absence::none &&
                         object.block_bytes != 0 && !object.groups.empty();
  return is_stored ? (object.size + object.block_bytes - 1) / object.block_bytes : 0;
}

bool is_needed_block(Table& table, const BlockName& block) {
  const auto row = Rows(table).get<ObjectRow>(keys::object(block.object));
  if (!row) return true;
  const std::optional<ObjectRow>& object = *row;
  if (!object || block.index >= blocks_on_nodes(*object)) return false;
  return block.group - object->layout(block.object).group_of(block.index) < object->code.slots();
}

std::vector<NodeId> all_holders_of(const GroupView& slot) {
  std::vector<NodeId> all = slot.members;
  all.insert(all.end(), slot.leaving.begin(), slot.leaving.end());
  return all;
}

bool is_good_holder(const ClusterView& cluster, const Members& members, const GroupView& slot,
                    NodeId holder) {
  const Heartbeat* const beat = members.last(holder);
  return cluster.is_up(holder) && !slot.lacks(holder) && (beat == nullptr || beat->blocks_bad == 0);
}

bool has_enough_holders(const ClusterView& cluster, const GroupView& band,
                        const std::function<bool(const GroupView& slot, NodeId)>& counts) {
  const auto has_one = [&](const GroupView& slot) {
    const auto is_one = [&](NodeId holder) { return counts(slot, holder); };
    return std::ranges::any_of(slot.members, is_one) || std::ranges::any_of(slot.leaving, is_one);
  };
  return std::ranges::count_if(cluster.band_of(band), has_one) >=
         cluster.pool_of(band).redundancy().nodes_to_read();
}

Task<Result<ListBlocksReply>> list_blocks_from(Calls& calls, const ClusterView& cluster,
                                               NodeId node, BlockName first, uint32_t limit) {
  const std::string address = "storage/" + std::to_string(node);
  if (!cluster.is_up(node)) co_return Error{Code::unavailable, address + " is down"};
  const Link link = cluster.node(node)->endpoint;
  ListBlocks request = list_beginning_at(first);
  request.limit = limit;
  CallOptions options;
  options.deadline = kNodeListAnswer;
  DFS_AWAIT_VALUE(Answer<ListBlocks> answer,
                  calls.call(link, address, request, std::move(options)));
  co_return std::move(answer.message);
}

Result<ObjectPage> read_object_page(Table& table, const std::string& from) {
  ObjectPage page;
  Result<void> decoded;
  DFS_CHECK(table.scan(from, keys::object(kSmallObjectBit), [&](auto key, auto value) {
    if (page.objects.size() == kObjectPageRows) {
      page.next = key;
      return false;
    }
    Result<ObjectRow> row = decode<ObjectRow>(value);
    if (!row) {
      decoded = row.error();
      return false;
    }
    page.objects.emplace_back(read_u64(key, 1), std::move(*row));
    return true;
  }));
  DFS_CHECK(decoded);
  return page;
}

}  // namespace dfs
