// The operations and questions of the restores from the vault.
#pragma once

#include "actors/monitor/retrieval/rows.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs::retrieval {

// Operations.
Result<RestoreProgress> begin_retrieval(VersionedRows& rows, const BeginRetrieval& command);
Result<Done> keep_retrieved(VersionedRows& rows, const KeepRetrieved& command);
Result<Done> place_retrieved(VersionedRows& rows, const PlaceRetrieved& command);
Result<RestoreProgress> end_retrieval(VersionedRows& rows, const EndRetrieval& command);
Result<RestoreProgress> cancel_restore(VersionedRows& rows, const CancelVaultRestore& request);
Result<Done> clear_retrievals(VersionedRows& rows, const ClearRetrievals& command);

// Questions.
Result<VaultRestoreList> list_restores(Rows& rows, const ListVaultRestores& request);
// The order that ClearRetrievals works on next.
Result<std::optional<OrderRow>> next_to_clear(Rows& rows);
// Gives slices of the point the objects that the restore holds. `unavailable` if it lacks one.
// `sealed` and `pool` are as in FormerObject.
Result<void> renumber(Rows& rows, uint64_t order, bool sealed, const std::string& pool,
                      std::vector<Slice>& slices);

}  // namespace dfs::retrieval
