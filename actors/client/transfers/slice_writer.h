// Writes bytes into ranges of an existing file (messages/doors/slices.h).
#pragma once

#include <functional>
#include <memory>

#include "actors/client/transfers/transfer.h"
#include "messages/doors/slices.h"

namespace dfs {

// Sends the complete request to the heads. It may wait for its turn: the upload stays alive.
using SendWrites = std::function<Task<Result<CommitWritesReply>>(CommitWrites)>;

// Stores the bytes of `source` for the ranges of `request`, like a put, and commits them with
// `send`. `file` is the file as the writer knows it, for a rebuild.
Task<Result<CommitWritesReply>> write_slices(Workbench bench, std::shared_ptr<Source> source,
                                             CommitWrites request, InodeInfo file,
                                             TransferOptions options, SendWrites send);

}  // namespace dfs
