// Heals an object that the vault lacks from its source points (../vault.md#source-points).
#pragma once

#include "actors/monitor/retrieval/context.h"
#include "actors/monitor/vault/chunk_window.h"

namespace dfs::retrieval {

class PointHealer {
 public:
  PointHealer(const RetrievalWorld& world, PointCache& points) : world_(world), points_(points) {}

  // The content gets a new object, and `lost` dies if the points have all of it. False: they have
  // none of it. The flow may end at any wait.
  Task<Result<bool>> heal(ObjectId lost, ChunkWindow::Gate gate);
  void stop() { lookups_.clear(); }

 private:
  const RetrievalWorld& world_;
  PointCache& points_;
  TaskScope lookups_;  // the flows that use a loaded point must end only with the cache
};

}  // namespace dfs::retrieval
