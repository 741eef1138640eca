// Finds the objects that the vault has, and of which the nodes have lost a block (../vault.md).
#pragma once

#include <map>
#include <set>

#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/rows/vault_rows.h"
#include "broker/backoff.h"
#include "broker/task.h"

namespace dfs {

// Nothing unless the object lives and belongs on the nodes, and the vault may have its content.
Result<std::optional<ObjectRow>> healable_object(Table& table, ObjectId id);

class LossSearch {
 public:
  explicit LossSearch(const Leadership& head) : head_(head) {}

  // Whether a pass is under way, or begins now. A sound cluster needs none.
  Result<bool> is_due();
  // The next objects of the pass that may have lost a block. Nothing at its end.
  Result<std::optional<std::vector<ObjectId>>> next_suspects();
  // It asks the nodes. The row, if a block has too few good copies or shards to be read.
  Task<Result<std::optional<ObjectRow>>> find_loss(ObjectId id);
  void repeat_soon() { pauses_.reset(); }  // this pass has left something out

 private:
  // The slots that have each block, by its index.
  using Slots = std::map<uint32_t, std::set<uint32_t>>;

  bool is_awaited(NodeId node) const;
  bool is_sound(const GroupView& band) const;
  Result<std::set<GroupId>> doubtful_bands() const;
  Task<Result<void>> add_good_blocks(Layout layout, GroupView slot, NodeId holder, Slots* found);

  const Leadership& head_;
  std::set<GroupId> bands_;  // doubtful
  uint64_t losses_ = 0;      // that the nodes had reported then
  Instant due_ = {};
  // The first pause lets the nodes compare after a start.
  Backoff pauses_{std::chrono::seconds(3), std::chrono::hours(6)};
  ObjectId next_ = 0;  // 0: no pass is under way
};

}  // namespace dfs
