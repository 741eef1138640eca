// What sync would do, found by comparing two trees directory by directory. In memory are the
// entries of the directories on the way down, and what is to be done.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/client/trees/glob.h"
#include "messages/result.h"

namespace dfs::cli {

struct SyncEntry {
  enum class Kind { file, directory, link, other };  // other: devices, which are never copied
  std::string name;
  Kind kind = Kind::file;
  uint64_t size = 0;
  int64_t modified_ns = 0;
  std::optional<uint32_t> mode = {};    // none of links, and where there are no modes
  bool mode_known = true;               // else its writer did not say it, and it is not passed on
  std::string owner = {};               // and group; empty: they do not matter
  bool has_more = false;                // access lists or extended attributes, which matter
  std::optional<uint32_t> crc32c = {};  // if it is known without reading the file
  std::string target = {};              // of a symbolic link

  bool directory() const { return kind == Kind::directory; }
};

// One of the trees. Paths are as seen from its root, which is "".
class SyncSide {
 public:
  virtual ~SyncSide() = default;
  virtual Result<SyncEntry> root() = 0;
  virtual Result<std::vector<SyncEntry>> list(const std::string& directory) = 0;  // in any order
  // By reading it; `unsupported` when that is of no use: such a file is copied.
  virtual Result<uint32_t> crc32c(const std::string& file) = 0;
  // Access lists and extended attributes, as a text that tells them from others.
  virtual Result<std::string> more(const std::string&) { return std::string(); }
  // Whether a time that was to be `wanted` is `kept` where this path is, and no other.
  virtual bool keeps_as(const std::string&, int64_t /*wanted*/, int64_t /*kept*/) { return false; }
};

struct SyncRules {
  bool by_checksum = false;  // and not by size and time
  bool remove = false;       // what the source does not have, or has in another kind
  bool newer = false;        // what is newer in the target stays
  GlobFilter filter;         // what it leaves out is neither copied nor removed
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
  // Of a file of which only a closer look tells whether it differs.
  std::optional<uint32_t> ours = {};  // checksums, where they are known
  std::optional<uint32_t> theirs = {};
  bool compares = false;  // contents
  bool same_time = false;
  bool same_attributes = false;  // but for what `compares_more` is about
  bool compares_more = false;    // access lists and extended attributes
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
  std::vector<SyncStep> doubts;      // see settle_doubts()
  uint64_t others = 0;               // of the source, left out
  uint64_t unchanged = 0;            // files
};

using SyncFailed = std::function<bool(const std::string& path, const Error& error)>;

// `failed` is told what cannot be compared, and why; with a false answer the plan ends there.
// Nothing is removed below what cannot be listed.
SyncPlan plan_sync(SyncSide& source, SyncSide& target, bool target_exists, const SyncRules& rules,
                   const SyncFailed& failed);

// Reads what has to be read to know whether it differs, and puts each of the doubts where it
// belongs. `steps` calls a function for each number below a count, on any threads.
using DoSteps = std::function<void(size_t count, const std::function<void(size_t)>& step)>;
void settle_doubts(SyncPlan& plan, SyncSide& source, SyncSide& target, const DoSteps& steps,
                   const SyncFailed& failed);

}  // namespace dfs::cli
