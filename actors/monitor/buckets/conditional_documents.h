// A change of a bucket's documents that names those which it replaces
// (messages/doors/conditions.h).
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/conditions.h"

namespace dfs {

Result<BucketChanged> set_documents_if_unchanged(VersionedRows& rows,
                                                 const SetDocumentsIfUnchanged& request);

}  // namespace dfs
