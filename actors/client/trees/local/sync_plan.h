// What a sync would do, found by a walk through both trees side by side. The plan is in memory, and
// the trees are not.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/client/trees/glob.h"
#include "actors/client/trees/tree_walk.h"

namespace dfs::trees {

struct SyncEntry {
  FileType type = FileType::file;  // a sync copies no special file
  uint64_t size = 0;
  int64_t modified_ns = 0;
  std::optional<uint32_t> mode = {};    // none of links, and where there are no modes
  bool mode_known = true;               // else its writer did not say it, and it is not passed on
  std::string owner = {};               // and group; empty: they do not matter
  bool has_more = false;                // access lists or extended attributes, which matter
  std::optional<uint32_t> crc32c = {};  // if it is known without reading the file
  std::string target = {};              // of a symbolic link

  bool directory() const { return type == FileType::directory; }
};

// One of the trees. Paths are as seen from its root, which is "".
class SyncSide {
 public:
  explicit SyncSide(std::string its_root) : root(std::move(its_root)) {}
  virtual ~SyncSide() = default;

  std::string path_of(const std::string& relative) const;
  virtual Lister lister() = 0;
  virtual Task<Result<InodeInfo>> look_at_root() = 0;
  virtual Task<SyncEntry> describe(InodeInfo info) = 0;
  // By reading it; `unsupported` when that is of no use: such a file is copied.
  virtual Task<Result<uint32_t>> crc32c(std::string file) = 0;
  // Access lists and extended attributes, as a text that tells them from others.
  virtual Task<Result<std::string>> more(std::string path) = 0;
  // Whether a time that was to be `wanted` is `kept` where this path is, and no other.
  virtual Task<bool> keeps_as(std::string path, int64_t wanted, int64_t kept);

  const std::string root;
};

struct SyncRules {
  bool by_checksum = false;  // and not by size and time
  bool remove = false;       // what the source does not have, or has in another kind
  bool newer = false;        // what is newer in the target stays
  GlobFilter filter = {};    // what it leaves out is neither copied nor removed
  bool gives_owners = true;  // else an owner that differs has to stay, and is no change
};

struct SyncStep {
  std::string path;
  // "new", "size", "newer", "older", "content"; where only that differs "time" or "attributes".
  std::string why = {};
  uint64_t bytes = 0;      // of a file
  bool directory = false;  // of a removal; with all that is in it when `whole`
  bool whole = false;
  std::string target = {};      // of a symbolic link
  bool replaces_other = false;  // a file the place of a link or a device
};

struct SyncPlan {
  std::vector<SyncStep> clears;       // what is of another kind, before all else
  std::vector<SyncStep> closed;       // directories in which their owner cannot change anything
  std::vector<SyncStep> directories;  // to make, those above first
  std::vector<SyncStep> copies;
  std::vector<SyncStep> links;       // to make, or to point elsewhere
  std::vector<SyncStep> attributes;  // of files whose content is the same
  std::vector<SyncStep> removals;    // in this order
  std::vector<SyncStep> finished;    // directories that are there, to get time and mode at the end
  uint64_t others = 0;               // of the source, left out
  uint64_t unchanged = 0;            // files
};

// What the planner needs of the flow that it runs in.
struct SyncHost {
  TaskScope& scope;
  WalkRules walks;
  // Hears what cannot be compared, and why. If it answers false, the plan ends there.
  std::function<bool(const std::string& path, const Error& error)> failed;
  // Runs a step for each number below a count, several at once.
  std::function<Task<void>(size_t count, std::function<Task<void>(size_t)> step)> each;
};

// The plan removes nothing below a directory that cannot be listed. It reads the files of which
// only the content tells whether they differ.
Task<SyncPlan> plan_sync(SyncSide& source, SyncSide& target, bool target_exists, SyncRules rules,
                         SyncHost host);

}  // namespace dfs::trees
