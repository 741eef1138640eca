// Tells a mount what other clients have changed (messages/doors/name_changes.h).
#pragma once

#include "actors/monitor/rows/rows.h"
#include "messages/cluster/requester.h"
#include "messages/doors/name_changes.h"

namespace dfs {

// `applied`: the last entry that the table has seen.
Result<NameChanges> read_name_changes(Rows& rows, LogIndex applied, const ReadNameChanges& request,
                                      const Requester& who);

}  // namespace dfs
