// What changes the keys of pools and the key of grants.
#pragma once

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/sealing_row.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/grant_keys.h"
#include "messages/pool_keys.h"

namespace dfs {

// Operations.
Result<RotatePoolKeyReply> rotate_pool_key(VersionedRows& rows, const RotatePoolKey& request);
Result<Done> note_key_export(VersionedRows& rows, const ExportPoolKeys& request);
Result<ImportPoolKeysReply> import_pool_keys(VersionedRows& rows, const ImportPoolKeys& request);
Result<RotateGrantKeyReply> add_grant_key(VersionedRows& rows, const AddGrantKey& request);
Result<Done> turn_grant_key(VersionedRows& rows, const TurnGrantKey& request);

// Changes that several operations share.
void add_pool_key(VersionedRows& rows, const KeptKey& kept, PoolId pool);
Result<Done> use_sealing_key(VersionedRows& rows, const UseSealingKey& command);

}  // namespace dfs
