// What other users have shared with the asker by access lists.
//
//   user → monitor:  ListShared → SharedList
#pragma once

#include <string>
#include <vector>

#include "messages/message.h"
#include "messages/namespace.h"

namespace dfs {

inline constexpr uint32_t kSharedEntriesMax = 200;  // of one page
inline constexpr size_t kSharedPlaceBytes = 21;

struct SharedEntry {
  std::string path;
  InodeInfo info;
  uint32_t rights = 0;  // of the asker: 4 read, 2 write
  DFS_FIELDS(path, info, rights)
};

struct SharedList {
  std::vector<SharedEntry> entries;  // in no order; may be empty although there are more
  Blob next;                         // `after` of the next page; empty: that was all
  bool indexing = false;             // the heads still build their index, so entries may be missing
  DFS_MESSAGE(SharedList, entries, next, indexing)
};

// Lists the files and directories of other owners whose access list names the asker, or one of the
// asker's groups. Of a shared tree it lists only the top. It leaves out what the asker cannot
// reach. Error: `unsupported` until all heads have feature level 8.
struct ListShared {
  Blob after = {};
  uint32_t limit = kSharedEntriesMax;
  using Reply = SharedList;
  const char* invalid() const {
    if (limit == 0 || limit > kSharedEntriesMax) return "limit is not between 1 and 200";
    const bool fits = after.bytes.empty() || after.bytes.size() == kSharedPlaceBytes;
    return fits ? nullptr : "after is not the `next` of a page";
  }
  DFS_MESSAGE(ListShared, after, limit)
};

}  // namespace dfs
