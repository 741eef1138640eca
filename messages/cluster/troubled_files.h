// The conversation "troubled files": which files cannot be read, and the acceptance of a loss.
//
//   administrator → monitor:  ListTroubledFiles → TroubledFileList;  AcceptLoss → LossAccepted
#pragma once

#include <string>
#include <vector>

#include "messages/findings.h"

namespace dfs {

inline constexpr size_t kTroubleCursorBytesMax = 8192;

struct TroubledFile {
  std::string path;
  bool lost = false;          // else a machine or a disk that is away may have the content
  std::string snapshot = {};  // that keeps this former content
  std::string version = {};   // of a former version in a bucket
  DFS_FIELDS(path, lost, snapshot, version)
};

// One page of the files that the last count has found.
struct TroubledFileList {
  std::vector<TroubledFile> files = {};
  std::string next = {};  // empty: this page is the last one
  FileTroubles troubles = {};
  uint64_t unlisted = 0;  // so many are counted, but on no page; fsck names them
  DFS_NUMBERED_MESSAGE(TroubledFileList, 551, files, next, troubles, unlisted)
};
// Lists the files that cannot be read, and those whose loss nobody has accepted.
struct ListTroubledFiles {
  std::string after = {};  // `next` of the page before, which is hex digits
  uint32_t limit = kListEntriesMax;
  using Reply = TroubledFileList;
  const char* invalid() const {
    if (after.size() > kTroubleCursorBytesMax) return "after is long";
    return limit == 0 || limit > kListEntriesMax ? "limit is not between 1 and 1000" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(ListTroubledFiles, 550, after, limit)
};

// So many lost files leave the health with the next count.
struct LossAccepted {
  uint64_t files = 0;
  DFS_NUMBERED_MESSAGE(LossAccepted, 553, files)
};
// Accepts the loss of all lost files, and removes nothing. Errors: `conflict`, another number of
// files is lost; `busy`, the count has not ended; `unsupported`, a head is too old.
struct AcceptLoss {
  uint64_t files = 0;  // FileTroubles::lost, as the administrator has seen it
  using Reply = LossAccepted;
  DFS_NUMBERED_MESSAGE(AcceptLoss, 552, files)
};

}  // namespace dfs
