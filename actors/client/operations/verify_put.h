// After a put: what the nodes hold is compared with what was to be put.
#pragma once

#include <memory>
#include <string>

#include "actors/client/transfers/transfer.h"

namespace dfs {

// Reads every copy of the file that `report` tells of back from its nodes, one whole copy after the
// other, and compares each byte with the source, which is read again. `corrupt` names the first
// byte that differs; `local_changed` when the source is not what it was.
Task<Result<void>> verify_put(Workbench bench, std::shared_ptr<Source> source, std::string path,
                              TransferOptions options, TransferReport report);

}  // namespace dfs
