// Brings back what was at a path, and finds out when it went away.
#pragma once

#include <functional>
#include <string>

#include "actors/client/trees/tracker.h"

namespace dfs::trees {

struct Restore {
  std::string path;
  Moment at;
  std::string to = {};  // empty: at `path`
  bool parents = true;  // makes the directories above it that are gone
  bool dry_run = false;
  uint32_t jobs = 4;
  LockOptions lock = {};
};

// Brings back a file, a link or a whole tree, with times, owners, access lists and attributes. A
// file that has its former content keeps its version. What was made since stays. It writes through
// no symbolic link.
Task<Result<void>> restore(Client& client, Restore order, Tracker& tracker);

// Calls `visit` with each version that the path had, the oldest first. Returns the last page. It
// finishes a version that a mount is still writing, so the moment of each version stays readable.
Task<Result<HistoryList>> for_each_version(Client& client, std::string path, Moment at,
                                           std::function<void(const PastVersion&)> visit);

// The moment just before the last entry at `path` was removed, or "now" if one is there. It finds
// the entry also if a directory above it is gone. `not_found` if the history has no such entry.
Task<Result<Moment>> moment_before_removal(Client& client, std::string path);

}  // namespace dfs::trees
