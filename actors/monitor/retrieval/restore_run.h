// What one leader does for one restore.
#pragma once

#include <span>

#include "actors/monitor/retrieval/gatherer.h"
#include "actors/monitor/retrieval/strangers.h"

namespace dfs::retrieval {

class RestoreRun {
 public:
  RestoreRun(const RetrievalWorld& world, JobGate& gate, PointCache& points, uint64_t number)
      : context_{world, gate, number}, points_(points) {}

  // Brings the next page of items, or ends the restore. After an error, it can be called again.
  Task<Result<void>> step();

 private:
  using Items = std::span<RetrievedItem>;

  Task<Result<void>> open_point();
  Task<Result<void>> find_strangers();
  Task<Result<void>> make_directories(Items items);
  Result<void> choose_pool(RetrievedItem& directory) const;
  Task<Result<void>> prove_kept(Items items);
  Task<Result<void>> prove(RetrievedItem* item, std::vector<Slice> slices);
  Task<Result<void>> gather(Items items, bool surveys);
  Task<Result<void>> survey();
  Result<bool> needs_content(Rows& rows, const RetrievedItem& item, const InodeRow& inode) const;
  Result<std::optional<Recipient>> prepare(RetrievedItem& item, const Gatherer& gatherer) const;
  Task<Result<void>> place(Items items);
  Task<Result<void>> place_batch(Items items);
  Task<Result<void>> end(std::string failure);
  Task<Result<void>> yield_sometimes();

  RetrievalContext context_;
  PointCache& points_;
  OrderRow order_;  // as at the beginning of the step
  Strangers strangers_;
  ReadProof proof_{context_};
  Damages damages_;
  bool has_surveyed_ = false;
  size_t looks_ = 0;
};

}  // namespace dfs::retrieval
