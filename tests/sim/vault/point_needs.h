// What a restore needs from the bucket. It follows from the files of the table, not from the queue.
#pragma once

#include "actors/vault/points.h"

namespace dfs::sim {

struct NeededObject {
  uint32_t crc32c = 0;
  std::vector<vault::ChunkName> chunks = {};
};
Result<std::vector<NeededObject>> needed_objects(Table& table);

// Loads the table of that point, and compares all content with it.
Result<void> try_restore(vault::Store& store, const VaultPoint& name, bool with_content = true);

}  // namespace dfs::sim
