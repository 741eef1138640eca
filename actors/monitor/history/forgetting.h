// Forgetting the content of former versions before its time: because a user asked for it
// (forget_history.cc), or because space is short (yield_history.cc).
#pragma once

#include <string>

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/cluster/space.h"

namespace dfs {

// A user's request to forget what had ended at the log entry in the key.
struct ForgettingRow {
  static constexpr bool kVersioned = false;
  std::string path;
  uint32_t uid = 0;  // whose versions, unless
  bool all = false;  // those of everybody
  std::string by;
  uint64_t versions = 0;  // forgotten
  uint64_t bytes = 0;     // that only they needed
  bool ready = false;     // no tree that was removed before still waits for pruning
  DFS_FIELDS(path, uid, all, by, versions, bytes, ready)
};

// A directory that is still to be gone through for that.
struct ToForgetRow {
  static constexpr bool kVersioned = false;
  bool one = false;  // only the entry
  Blob name;
  Blob after;                  // entries up to this key, of now and then of history, are done
  Ino begun = 0;               // the file of the next one, if it was begun
  LogIndex versions_done = 0;  // of that: those that ended up to here
  DFS_FIELDS(one, name, after, begun, versions_done)
};

namespace keys {

inline constexpr char kForgetting = 'F';
inline constexpr char kToForget = 'G';

std::string forgetting(LogIndex index);
std::string to_forget(LogIndex index);  // the prefix of all directories
std::string to_forget(LogIndex index, Ino directory);

}  // namespace keys

}  // namespace dfs
