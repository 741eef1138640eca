// Copies the stored bytes of an object into another pool, under the same number. It needs no key.
#pragma once

#include <functional>
#include <string>

#include "broker/task.h"
#include "messages/doors/slices.h"

namespace dfs {

struct Workbench;

struct ObjectCopy {
  // The object as a file of one slice, without a seal. It is called again after a failed read.
  std::function<Result<SliceList>()> locate;
  std::string pool;
  Blob grant;              // to write
  int64_t created_ms = 0;  // for a first block that does not tell its time
  bool frees = false;      // as in PlanFile
  // Awaited with the length of each block, before its first byte moves. An error ends the copy.
  std::function<Task<Result<void>>(uint64_t)> before_block;
  // Called when all copies of the blocks are durable, and again after it has returned `stale_map`.
  std::function<Task<Result<void>>(CommitFile)> commit;
};

Task<Result<void>> copy_object(Workbench bench, ObjectCopy order);

}  // namespace dfs
