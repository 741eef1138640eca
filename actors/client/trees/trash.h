// The trash is a view of the history: what was removed, is not there again, and still has content.
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct TrashedEntry {
  std::string path;
  InodeInfo info;
  int64_t removed_ms = 0;
  LogIndex at = 0;  // the last log entry with it
};

struct TrashPage {
  std::vector<TrashedEntry> entries;  // the newest first; may be empty although there are more
  LogIndex next = 0;                  // `until` of the next page; 0: that was all
};

// What was removed below `directory`, up to the log entry `until`, as far as the user could see it.
// The trash of "/" is the user's own: it leaves out what others removed in public directories
// (ReadChanges::own).
Task<Result<TrashPage>> read_trash(Client& client, std::string directory, LogIndex until);

}  // namespace dfs
