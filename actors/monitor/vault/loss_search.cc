#include "actors/monitor/vault/loss_search.h"

#include "actors/monitor/leader/block_lists.h"
#include "actors/monitor/rows/census_rows.h"
#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/predecessor_rows.h"
#include "messages/blocks.h"

namespace dfs {

namespace {

constexpr size_t kSearchedRowsAtOnce = 512;
constexpr Duration kBlockListAnswer = std::chrono::seconds(5);

}  // namespace

Result<std::optional<ObjectRow>> healable_object(Table& table, ObjectId id) {
  Rows rows(table);
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(id)));
  if (!row || !row->has_own_bytes() || row->absence != Absence::none)
    return std::optional<ObjectRow>();
  DFS_VALUE(const auto saved, sent_object(rows, id));
  if (saved) return row;
  DFS_VALUE(const auto predecessors, table.get(keys::predecessors(id)));
  DFS_VALUE(const auto points, table.get(keys::source_points(id)));
  if (!predecessors && !points) row.reset();
  return row;
}

// The repair waits for such a node too. A download costs more than that wait.
bool LossSearch::is_awaited(NodeId node) const {
  const NodeView* const view = head_.cluster.node(node);
  return view != nullptr && view->state != NodeState::up && view->standing == NodeStanding::in;
}

bool LossSearch::is_sound(const GroupView& band) const {
  return has_enough_holders(head_.cluster, band, [this](const GroupView& slot, NodeId holder) {
    return is_good_holder(head_.cluster, head_.members, slot, holder) || is_awaited(holder);
  });
}

// After an accepted loss, a group counts as complete without its lost blocks.
Result<std::set<GroupId>> LossSearch::doubtful_bands() const {
  std::set<GroupId> bands;
  for (const GroupView& group : head_.cluster.map().groups) {
    if (group.slot == 0 && group.used && !is_sound(group)) bands.insert(group.group);
  }
  Rows rows(head_.table);
  DFS_VALUE(const auto accepted, rows_with_prefix<LossRow>(rows, std::string(1, keys::kLoss)));
  for (const LossRow& loss : accepted) {
    for (const GroupId id : loss.groups) {
      if (const GroupView* const group = head_.cluster.group(id)) bands.insert(group->band());
    }
  }
  DFS_VALUE(const auto given_up, rows_with_prefix<SuspectRow>(rows, keys::kGivenUpBands));
  for (const SuspectRow& row : given_up) bands.insert(row.band);
  return bands;
}

Result<bool> LossSearch::is_due() {
  if (next_ != 0) return true;
  DFS_VALUE(std::set<GroupId> bands, doubtful_bands());
  uint64_t losses = 0;
  for (const NodeView& node : head_.cluster.map().nodes) {
    const Heartbeat* const beat = head_.members.last(node.node);
    losses += (beat != nullptr ? beat->boot + beat->losses : 0) + (is_awaited(node.node) ? 1 : 0);
  }
  const Instant now = head_.bus.now();
  if (std::exchange(losses_, losses) != losses || !std::ranges::includes(bands_, bands)) {
    pauses_.reset();
    due_ = std::min(bands_.empty() ? Instant::max() : due_, now + pauses_.peek());
  }
  bands_ = std::move(bands);
  if (!bands_.empty() && now >= due_) next_ = 1;
  return next_ != 0;
}

Result<std::optional<std::vector<ObjectId>>> LossSearch::next_suspects() {
  std::vector<ObjectId> page;
  DFS_CHECK(head_.table.scan(keys::saved(next_), after_prefix(keys::kSaved), [&](auto key, auto) {
    page.push_back(read_u64(key, keys::kSaved.size()));
    return page.size() < kSearchedRowsAtOnce;
  }));
  next_ = page.empty() ? 0 : page.back() + 1;
  std::optional<std::vector<ObjectId>> suspects;
  if (page.empty()) {
    due_ = head_.bus.now() + pauses_.next();
    return suspects;
  }
  suspects.emplace();
  const auto is_doubtful = [this](GroupId band) { return bands_.contains(band); };
  for (const ObjectId id : page) {
    DFS_VALUE(const auto row, healable_object(head_.table, id));
    if (row && std::ranges::any_of(row->layout(id).named_groups(), is_doubtful))
      suspects->push_back(id);
  }
  return suspects;
}

Task<Result<void>> LossSearch::add_good_blocks(Layout layout, GroupView slot, NodeId holder,
                                               Slots* found) {
  if (!head_.cluster.is_up(holder)) co_return Result<void>();
  const Link link = head_.cluster.node(holder)->endpoint;
  ListBlocks request{.object = layout.object,
                     .group = slot.group,
                     .after_object = layout.object,
                     .after_group = slot.group};
  for (bool more = true; more;) {
    CallOptions options;
    options.deadline = kBlockListAnswer;
    DFS_AWAIT_VALUE(
        const Answer<ListBlocks> answer,
        head_.calls.call(link, "storage/" + std::to_string(holder), request, std::move(options)));
    for (const BlockView& block : answer.message.blocks) {
      if (!block.bad) (*found)[block.index].insert(slot.slot);
      request.after_index = block.index;
    }
    more = answer.message.more && !answer.message.blocks.empty();
  }
  co_return Result<void>();
}

Task<Result<std::optional<ObjectRow>>> LossSearch::find_loss(ObjectId id) {
  DFS_CO_VALUE(std::optional<ObjectRow> row, healable_object(head_.table, id));
  if (!row) co_return row;
  const Layout layout = row->layout(id);
  for (const GroupId band : layout.named_groups()) {
    if (!bands_.contains(band)) continue;
    const GroupView& first = *head_.cluster.group(band);
    const size_t needed = head_.cluster.pool_of(first).redundancy().nodes_to_read();
    const auto of_map = head_.cluster.band_of(first);
    const std::vector<GroupView> slots(of_map.begin(), of_map.end());  // the map may change
    Slots found;
    size_t awaited = 0;
    for (const GroupView& slot : slots) {
      const std::vector<NodeId> holders = all_holders_of(slot);
      if (std::ranges::any_of(holders, std::bind_front(&LossSearch::is_awaited, this))) {
        ++awaited;
        continue;
      }
      for (const NodeId holder : holders)
        DFS_AWAIT_OK(add_good_blocks(layout, slot, holder, &found));
    }
    for (uint32_t index = 0; index * row->block_bytes < row->size; ++index) {
      if (layout.group_of(index) == band && found[index].size() + awaited < needed) co_return row;
    }
  }
  co_return std::optional<ObjectRow>();
}

}  // namespace dfs
