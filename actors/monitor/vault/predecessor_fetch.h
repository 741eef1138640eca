// Heals an object that the vault lacks from its predecessors (../vault.md#predecessors).
#pragma once

#include "actors/monitor/vault/chunk_window.h"
#include "actors/monitor/vault/writer.h"

namespace dfs {

// The content gets a new object, and `lost` dies if all of it was in the vault. False: the vault
// has none of it, or only bad keys.
Task<Result<bool>> heal_from_predecessors(const VaultWorld* world, VaultConnection* connection,
                                          ObjectId lost, ChunkWindow::Gate gate);

}  // namespace dfs
