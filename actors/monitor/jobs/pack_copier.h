// Writes the packs of the jobs "pack", "repack" and "move" (packs.md). A new leader needs nothing
// from the former one: a pack without a commit is an upload that was given up.
#pragma once

#include "actors/client/pack_store.h"
#include "actors/monitor/jobs/job.h"
#include "actors/monitor/jobs/pack_draft.h"
#include "actors/monitor/leader/uploads.h"
#include "actors/monitor/packing/small_load.h"

namespace dfs {

class PackCopier {
 public:
  PackCopier(const Leadership& head, PackStore& store, Grants& grants, const PoolKeys& pool_keys,
             UploadKeeper& uploads)
      : head_(head), store_(store), grants_(grants), pool_keys_(pool_keys), uploads_(uploads) {}

  // Stores the draft with all copies, and moves its members there.
  Task<Result<void>> write(PackDraft draft);
  // Copies the members of old packs into one new pack, which they must fit into. It leaves out a
  // pack that it cannot read, and then fails. Each old pack passes the gate, if there is one.
  Task<Result<void>> copy(std::vector<OldPack> packs, PackDraft draft, JobGate* gate);

 private:
  Task<Result<void>> read_into(std::shared_ptr<PackDraft> draft, OldPack old, JobGate* gate);
  Task<Result<void>> commit(const PackDraft& draft, WrittenPack pack);

  const Leadership& head_;
  PackStore& store_;
  Grants& grants_;
  const PoolKeys& pool_keys_;
  UploadKeeper& uploads_;
};

// The pace of a job that has one lane for each pool.
JobPace pace_of_packs(const Leadership& head, Duration rest_max);
// What is older has waited for `pack_after`.
int64_t packs_due_ms(const Leadership& head);
// Empty if the table cannot be read.
PackingRow packing_now(const Leadership& head);
SmallLoad small_load(const Leadership& head);

}  // namespace dfs
