// How a mount is doing. `dfsctl mount list` reads it from an extended attribute of the mount point,
// which works while the cluster is away.
#pragma once

#include <string>
#include <vector>

#include "messages/message.h"

namespace dfs::mount {

inline constexpr const char* kStatusXattr = "system.zdfs.status";
// The same answer. For a few seconds, the mount then sends all changes at once and queues no more.
inline constexpr const char* kDrainXattr = "system.zdfs.drain";
// `dfsctl mount resume` sets this one, to any value.
inline constexpr const char* kResumeXattr = "system.zdfs.resume";
inline constexpr size_t kWaitsShown = 100;
inline constexpr size_t kLeasePathBytesShown = 32 * 1024;  // together
inline constexpr size_t kRescuedBytesShown = 12 * 1024;    // likewise
inline constexpr size_t kTroublesShown = 4;

struct WaitView {
  std::string call;
  uint32_t pid = 0;
  uint64_t ino = 0;
  int64_t waited_ms = 0;
  DFS_FIELDS(call, pid, ino, waited_ms)
};

struct HeldView {
  uint64_t ino = 0;
  std::string kind;  // "read" | "write" | "locks"
  std::string path;  // in the cluster; empty for the locks of a file
  DFS_FIELDS(ino, kind, path)
};

// A copy of bytes that the mount could not commit.
struct RescuedView {
  std::string path;   // of the file that they were for
  std::string place;  // of the copy
  bool is_local = false;
  DFS_FIELDS(path, place, is_local)
};

struct MountStatus {
  uint32_t pid = 0;  // of the process that serves it
  uint64_t mount = 0;
  bool connected = true;
  uint64_t open_files = 0;
  uint64_t uncommitted_bytes = 0;
  std::vector<WaitView> waits = {};  // the longest first
  bool write_back = false;
  uint64_t requests = 0;  // to the heads, without renewals
  uint64_t queued_changes = 0;
  std::string failure = {};  // why changes were lost, until `dfsctl mount resume`
  std::vector<HeldView> leases = {};
  std::string version = {};    // of that process
  uint32_t restarts = 0;       // after crashes and for upgrades
  uint32_t keeper = 0;         // the process that lasts as long as the mount
  uint64_t pid_namespace = 0;  // of all these process numbers; 0: not known
  std::vector<RescuedView> rescued = {};
  std::vector<std::string> troubles = {};  // why changes wait
  bool is_settled = false;                 // no change of a closed file is on its way
  std::string fenced = {};                 // why the mount will never work again
  uint64_t timed_commits = 0;              // commits and batches that a timer has cut short
  bool notify = false;
  DFS_FIELDS(pid, mount, connected, open_files, uncommitted_bytes, waits, write_back, requests,
             queued_changes, failure, leases, version, restarts, keeper, pid_namespace, rescued,
             troubles, is_settled, fenced, timed_commits, notify)
};

}  // namespace dfs::mount
