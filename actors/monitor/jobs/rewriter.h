// Stores the content of an object anew, in the format of a pool (moves.md#another-format). A new
// leader needs nothing from the former one: a successor without a commit is an upload that was
// given up.
#pragma once

#include <functional>

#include "actors/monitor/jobs/pack_copier.h"
#include "actors/monitor/rows/move_rows.h"

namespace dfs {

struct Rewriter {
  using Gate = std::function<Task<Result<void>>(uint64_t bytes)>;

  // The move must be under way. `frees` is as in PlanFile. False: nothing was written, because the
  // content does not shrink, and the object has the right format otherwise.
  Task<Result<bool>> rewrite(ObjectMove move, bool frees, Gate gate) const;

  const Leadership& head;
  PackStore& store;
  Grants& grants;
  const PoolKeys& pool_keys;
  UploadKeeper& uploads;
};

}  // namespace dfs
