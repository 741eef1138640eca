// Heals an object that the vault lacks from its predecessors (../vault.md#predecessors).
#pragma once

#include "actors/monitor/jobs/pack_draft.h"
#include "actors/monitor/vault/chunk_window.h"
#include "actors/monitor/vault/writer.h"

namespace dfs {

// The content gets a new object, and `lost` dies if all of it was in the vault. False: the vault
// has none of it, or only bad keys.
Task<Result<bool>> heal_from_predecessors(const VaultWorld* world, VaultConnection* connection,
                                          ObjectId lost, ChunkWindow::Gate gate);

// Writes these members of a lost pack into a new one. The draft names its pool and its pool key.
Task<Result<void>> store_healed_members(const Leadership* head, PackStore* nodes,
                                        UploadKeeper* uploads, PackDraft draft);

}  // namespace dfs
