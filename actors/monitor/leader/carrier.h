// Carries one batch of objects to other pools, and then has the old blocks freed (moves.md).
#pragma once

#include <deque>
#include <functional>

#include "actors/monitor/leader/packer.h"
#include "actors/monitor/leader/space.h"
#include "actors/monitor/moves/move_queue.h"

namespace dfs {

class Carrier {
 public:
  // It is awaited before so many bytes move. An error ends the copy.
  using Gate = std::function<Task<Result<void>>(uint64_t bytes)>;

  Carrier(const Leadership& head, PackStore& store, Grants& grants, Packer& packer,
          SpaceKeeper& space, Gate gate)
      : head_(head),
        store_(store),
        grants_(grants),
        packer_(packer),
        space_(space),
        gate_(std::move(gate)) {}

  void stop() { scope_.clear(); }
  // One failure does not stop the other objects. Only one batch may be under way.
  Task<Result<void>> carry(MoveBatch batch);
  // Ends the moves that a failure or a former leader has left open.
  Task<Result<void>> give_up_rest();
  void free_old_blocks();

 private:
  struct OldBlocks {
    Instant due;
    Layout layout;
  };

  Task<Result<void>> carry_members(MoveBatch batch);
  Task<void> copy_in_background(ObjectMove move);
  Task<Result<void>> copy(ObjectMove move);
  Result<SliceList> stored_bytes(ObjectId id);

  const Leadership& head_;
  PackStore& store_;
  Grants& grants_;
  Packer& packer_;
  SpaceKeeper& space_;
  const Gate gate_;
  size_t copies_ = 0;  // under way
  Result<void> outcome_;
  Signal copied_;
  std::deque<OldBlocks> old_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
