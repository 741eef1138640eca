// Carries one batch of objects to other pools, and then has the blocks freed that are left over
// (moves.md).
#pragma once

#include <functional>

#include "actors/monitor/jobs/file_rewriter.h"
#include "actors/monitor/jobs/pack_copier.h"
#include "actors/monitor/jobs/rewriter.h"
#include "actors/monitor/leader/space.h"
#include "actors/monitor/moves/move_queue.h"

namespace dfs {

// The object as a file of one slice, with a grant. It has no seal, so a reader gets what is stored.
SliceList stored_bytes_of(const ClusterView& cluster, Grants& grants, ObjectId id,
                          const ObjectRow& row);
// A Carrier::Gate that never gives up.
Task<Result<void>> pass_job_gate(JobGate* gate, uint64_t bytes);

class Carrier {
 public:
  // It is awaited before so many bytes move. An error ends the copy.
  using Gate = Rewriter::Gate;

  Carrier(const Leadership& head, PackStore& store, Grants& grants, PackCopier& packs,
          Rewriter rewriter, SpaceKeeper& space)
      : head_(head),
        store_(store),
        grants_(grants),
        packs_(packs),
        rewriter_(rewriter),
        space_(space) {}

  void stop() { scope_.clear(); }
  // It leaves out what does not fit. One failure does not stop the other objects. Only one batch
  // may be under way.
  Task<Result<void>> carry(MoveBatch batch, Gate gate);
  // As rewrite_file().
  Task<Result<uint64_t>> carry(FileMove move, Gate gate) {
    return rewrite_file(rewriter_, std::move(move), std::move(gate));
  }
  // Ends the moves that a failure or a former leader has left open, and frees what they wrote.
  Task<Result<void>> give_up_rest();

 private:
  bool frees_space(const ObjectMove& move) const;
  BeginMoves moves_that_fit(const MoveBatch& batch);
  Task<Result<void>> carry_members(MoveBatch batch, Gate gate);
  Task<void> copy_in_background(ObjectMove move, bool may_rewrite, Gate gate);
  Task<Result<void>> rewrite_or_copy(ObjectMove move, Gate gate);
  Task<Result<void>> copy(ObjectMove move, Gate gate);
  Result<SliceList> stored_bytes(ObjectId id);
  Task<void> free_soon(std::function<void()> free);

  const Leadership& head_;
  PackStore& store_;
  Grants& grants_;
  PackCopier& packs_;
  const Rewriter rewriter_;
  SpaceKeeper& space_;
  size_t copies_ = 0;  // under way
  Result<void> outcome_;
  Signal copied_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
