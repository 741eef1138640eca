// How a flow over a tree tells its caller what happens.
//
// A flow goes on after a failure, tells each one, and returns the first. It gives up when the
// cluster does not answer. The caller owns the Tracker, so the counts outlive a cancelled flow.
// Several flows may share one, one after the other.
#pragma once

#include <array>
#include <functional>
#include <string>

#include "actors/client/client.h"

namespace dfs::trees {

// What the target could not keep of the source.
enum class LeftOut : uint8_t {
  special,            // a device, a named pipe or a socket
  hard_link,          // each name became a file of its own
  owner,              // or the group
  mode,               // the file system has none
  list,               // an access list
  attribute,          // an extended attribute "user.…"
  foreign_attribute,  // any other extended attribute
  foreign_file,       // mode or time of a file that belongs to another user
  time,
};
inline constexpr size_t kKindsLeftOut = static_cast<size_t>(LeftOut::time) + 1;

struct Counts {
  uint64_t due = 0;    // files whose content has to travel, as far as the flow knows
  uint64_t files = 0;  // that were copied
  uint64_t bytes = 0;  // of those
  uint64_t links = 0;  // symbolic links, hard links and special files that were made
  uint64_t directories = 0;
  uint64_t same = 0;     // files that had the content already
  uint64_t changed = 0;  // files that got only another time or mode
  uint64_t removed = 0;
  uint64_t failed = 0;
  std::array<uint64_t, kKindsLeftOut> left_out = {};
};

// One thing that a flow has done, or would do in a dry run.
struct Step {
  enum class Action : uint8_t { make, copy, link, change, remove };
  Action action = Action::copy;
  std::string from = {};
  std::string to = {};      // the path that changes
  std::string target = {};  // of a link
  std::string why = {};     // of a sync: see SyncStep
  bool directory = false;   // of a removal
  bool whole = false;       // likewise: with all that is in the directory
  // Of a copy. Inside the cluster, the report has only `bytes`, `info.version` and `receipt`.
  TransferReport report = {};
  bool created = false;
};

// The flow calls each function on the client's thread, so none may block. Each may be empty.
struct Tracker {
  Counts counts;
  Receipt receipt;     // of the newest change that a copy has made
  bool begun = false;  // a flow has found its source and its target
  bool away = false;   // the cluster does not answer, so the flows give up

  std::function<void(const std::string& path, const Error&)> failed;
  std::function<void(Step)> did;
  std::function<void(const Progress&)> moved;     // bytes to or from this machine
  std::function<void(const Freshness&)> learned;  // how old each stale answer may be
  std::function<bool()> is_behind;                // the flow waits while this is true
};

}  // namespace dfs::trees
