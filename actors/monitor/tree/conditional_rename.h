// A rename that names the files which it moves and replaces (messages/doors/conditions.h).
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/conditions.h"

namespace dfs {

Result<RenameReply> rename_if_unchanged(VersionedRows& rows, const RenameIfUnchanged& request);

}  // namespace dfs
