// What the parts of one restore share.
#pragma once

#include "actors/client/pack_store.h"
#include "actors/monitor/jobs/job.h"
#include "actors/monitor/leader/uploads.h"
#include "actors/monitor/retrieval/point_cache.h"
#include "actors/monitor/retrieval/point_content.h"
#include "actors/monitor/secrets/pool_keys.h"

namespace dfs {
class Fetcher;
}

namespace dfs::retrieval {

// All of it outlives the job.
struct RetrievalWorld {
  const Leadership& head;
  Disk& disk;
  PackStore& nodes;
  Grants& grants;
  const PoolKeys& pool_keys;
  UploadKeeper& uploads;
  VaultConnection& connection;
  Fetcher& fetcher;
};

struct RetrievalContext : RetrievalWorld {
  JobGate& gate;
  uint64_t number = 0;
  bool is_own_point = false;
  bool is_in_place = false;
  std::shared_ptr<LoadedPoint> point = {};
  std::shared_ptr<const PointPools> pools = {};

  Result<OrderRow> order() const {
    Rows rows(head.table);
    return running_order(rows, number);
  }
  // Awaited before so many bytes move. It also returns when the restore has ended.
  Task<void> pass_gate(uint64_t bytes) const {
    const std::function<bool()> has_ended = [this] { return !order(); };
    (void)DFS_AWAIT(gate.pass(bytes, has_ended));
  }
};

// A restore remembers of about so many objects that they are readable, or damaged in the vault.
inline constexpr size_t kRememberedObjectsMax = 1 << 18;

// So many items or objects, and about so many bytes, go into one log entry.
inline constexpr size_t kEntryItemsMax = 128;
inline constexpr size_t kEntryItemBytes = 128 << 10;

}  // namespace dfs::retrieval
