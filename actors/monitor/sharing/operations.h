// What users have shared with each other by access lists.
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/shared.h"

namespace dfs {

Result<SharedList> list_shared(Rows& rows, const ListShared& request, const Requester& who);

}  // namespace dfs
