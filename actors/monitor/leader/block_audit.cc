#include "actors/monitor/leader/block_audit.h"

#include <algorithm>

#include "actors/monitor/leader/block_lists.h"
#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/rows/vault_rows.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

constexpr size_t kAuditsAtOnce = 4096;  // each keeps 16 KB of its node's list
constexpr Duration kAuditPause = std::chrono::milliseconds(1);  // between pages, for other requests

}  // namespace

void BlockAudit::begin(GroupId group, NodeId node, Done done) {
  waiting_.push_back({{group, node}, std::move(done)});
  if (!std::exchange(works_, true)) scope_.spawn(work());
}

Task<void> BlockAudit::work() {
  while (!waiting_.empty()) {
    DFS_AWAIT(sleep(bus_, kAuditPause));
    for (; !waiting_.empty() && subjects_.size() < kAuditsAtOnce; waiting_.pop_front()) {
      const GroupId group = waiting_.front().result.group;
      subjects_.emplace(group, std::move(waiting_.front()));
    }
    const Result<void> passed = DFS_AWAIT(pass());
    for (auto& [group, subject] : subjects_) {
      if (!passed) {
        subject.result.finding = AuditResult::Finding::failed;
        subject.result.why = passed.error().text;
      }
      subject.done(subject.result);
    }
    subjects_.clear();
  }
  works_ = false;
}

Task<Result<void>> BlockAudit::pass() {
  const auto is_open = [](const auto& entry) { return entry.second.is_open(); };
  std::string from = keys::object(0);
  while (!from.empty() && std::ranges::any_of(subjects_, is_open)) {
    DFS_CO_VALUE(ObjectPage page, read_object_page(table_, from));
    for (auto& object : page.objects)
      DFS_AWAIT(check_object(object.first, std::move(object.second)));
    from = std::move(page.next);
    DFS_AWAIT(sleep(bus_, kAuditPause));
  }
  co_return Result<void>();
}

Task<void> BlockAudit::check_object(ObjectId id, ObjectRow object) {
  const Layout layout = object.layout(id);
  for (uint32_t index = 0; index < blocks_on_nodes(object); ++index) {
    const GroupId band = layout.group_of(index);
    const auto end = subjects_.lower_bound(band + object.code.slots());
    for (auto it = subjects_.lower_bound(band); it != end; ++it) {
      Subject& subject = it->second;
      if (!subject.is_open() || std::ranges::binary_search(subject.good, Place(id, index)))
        continue;
      const BlockName block{id, index, it->first};
      const Result<void> looked = DFS_AWAIT(look_for(&subject, block, object.created_ms));
      if (looked) continue;
      // A silent node delays the pass only once.
      for (auto& [group, other] : subjects_) {
        if (other.result.node != subject.result.node || !other.is_open()) continue;
        other.result.finding = AuditResult::Finding::failed;
        other.result.why = "its blocks cannot be compared: " + looked.error().text;
      }
    }
  }
}

// A block is missing only if the table needs it both before and after the node makes its list.
Task<Result<void>> BlockAudit::look_for(Subject* subject, BlockName block, int64_t created_ms) {
  AuditResult& result = subject->result;
  const std::string address = "storage/" + std::to_string(result.node);
  if (!cluster_.is_up(result.node)) co_return Error{Code::unavailable, address + " is down"};
  DFS_CO_VALUE(const bool is_excused, is_known_loss(block, created_ms));
  if (is_excused && result.finding == AuditResult::Finding::excused) co_return Result<void>();
  DFS_AWAIT_VALUE(const ListBlocksReply list,
                  list_blocks_from(calls_, cluster_, result.node, block, kListEntriesMax));
  const Place place(block.object, block.index);
  bool is_damaged = false;
  subject->good.clear();
  for (const BlockView& listed : list.blocks) {
    if (!listed.bad) subject->good.emplace_back(listed.object, listed.index);
    is_damaged = is_damaged || (listed.bad && Place(listed.object, listed.index) == place);
  }
  if (std::ranges::binary_search(subject->good, place) || !is_needed_block(table_, block))
    co_return Result<void>();
  if (is_excused || is_damaged) {
    result.finding = AuditResult::Finding::excused;
  } else {
    result.finding = AuditResult::Finding::missing;
    result.block = block;
    result.why = "no holder that is up has block " + std::to_string(block.index) + " of object " +
                 std::to_string(block.object);
  }
  co_return Result<void>();
}

bool BlockAudit::is_given_up(ObjectId id) const {
  const auto row = Rows(table_).get<ObjectRow>(keys::object(id));
  return row && row->value_or(ObjectRow()).given_up;
}

bool BlockAudit::is_needed(const BlockName& block) const {
  return is_needed_block(table_, block) && !is_given_up(block.object);
}

// A restore reports by itself what it has not found. Its history may name blocks that are long
// gone. But the vault heals only groups that lack a block, so what it has gets no such excuse.
Result<bool> BlockAudit::is_known_loss(const BlockName& block, int64_t created_ms) const {
  if (is_given_up(block.object)) return true;
  Rows rows(table_);
  DFS_VALUE(const auto content, rows.get<ContentRow>(keys::content()));
  if (content && block.object < content->unknown_below) {
    DFS_VALUE(const auto saved, rows.get<SavedRow>(keys::saved(block.object)));
    if (!saved || !saved->is_whole() || cluster_.level() < kFencingLevel) return true;
  }
  DFS_VALUE(const auto losses, rows_with_prefix<LossRow>(rows, std::string(1, keys::kLoss)));
  const auto band_of = [this](GroupId id) {
    const GroupView* const group = cluster_.group(id);
    return group == nullptr ? id : group->band();
  };
  return std::ranges::any_of(losses, [&](const LossRow& loss) {
    return created_ms <= loss.time_ms &&
           std::ranges::contains(loss.groups, band_of(block.group), band_of);
  });
}

}  // namespace dfs
