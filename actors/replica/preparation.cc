#include "actors/replica/preparation.h"

namespace dfs {

bool Preparation::wants(const Command& command) const {
  return preparing_ != nullptr && !has_tried(command) && preparing_->can_prepare(command.type);
}

// After a failed read, the commit computes the entry again and meets the damage itself.
void Preparation::prepare(const Command& command, Table& table) {
  forget();
  index_ = command.index;
  term_ = command.term;
  const uint64_t failed_reads = table.failed_reads();
  outcome_ = machine_.apply(command, table, rows_);
  if (outcome_->broken || table.failed_reads() != failed_reads) forget();
}

void Preparation::forget() {
  if (!outcome_) return;
  outcome_.reset();
  rows_.clear();
  preparing_->forget_prepared();
}

Outcome Preparation::apply(const Command& command, Table& table, Batch& batch) {
  if (!has_tried(command)) forget();
  if (!outcome_) return machine_.apply(command, table, batch);
  DFS_ASSERT(batch.empty());
  batch = std::exchange(rows_, {});
  return *std::exchange(outcome_, std::nullopt);
}

}  // namespace dfs
