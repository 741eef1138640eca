// Copies a file by reading and writing its bytes, because the heads do not let the copy share them.
#pragma once

#include "actors/client/client.h"
#include "messages/reasons.h"

namespace dfs {

struct ByteCopy {
  Moment at = {};  // these two as in CopyFiles
  bool whole = false;
  uint64_t expected_version = UINT64_MAX;  // as in CopyFile
  LockOptions lock = {};
  std::function<void(const Progress&)> progress = {};
};

// Whether CopyFile or CopyFiles has failed for that reason.
inline bool needs_byte_copy(const Error& error) {
  return error.code == Code::conflict && error.has_reason(reason::kPool) &&
         error.cause.contains("from");
}
// Makes the one copy that `refusal` names, with the attributes that the heads would have given it.
// The copy appears at once and whole. It follows no symbolic link at its name.
Task<Result<CopyFilesReply>> copy_bytes(Client& client, Error refusal, ByteCopy terms);

}  // namespace dfs
