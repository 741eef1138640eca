// The rows of a cluster that has lost its heads, or their newest data.
#pragma once

#include "actors/monitor/rows/rows.h"
#include "messages/cluster/backup.h"

namespace dfs {

enum class Recovery : uint8_t {
  none = 0,
  rebuild = 1,   // nothing is certain but what was imported
  restore = 2,   // the table is whole, but the nodes may have blocks that it does not know
  outdated = 3,  // the heads run on an old copy of their data; only a restore ends this
};

// While it is active, users change nothing and nodes delete nothing.
struct RebuildRow {
  static constexpr bool kVersioned = false;
  bool active = false;
  uint64_t groups = 0;  // imported
  uint64_t files = 0;
  uint64_t lost = 0;  // of the files, those in /lost+found
  Recovery kind = Recovery::rebuild;
  DFS_FIELDS(active, groups, files, lost, kind)
};

// The files that lacked blocks at the last check after a restore.
struct MissingRow {
  static constexpr bool kVersioned = false;
  std::vector<MissingFile> files;
  DFS_FIELDS(files)
};

// The keys of the heads that an operator has saved.
struct KeyCopyRow {
  static constexpr bool kVersioned = false;
  std::string digest;
  DFS_FIELDS(digest)
};

namespace keys {
inline constexpr const char* kMissing = "missing";
inline constexpr const char* kKeyCopy = "copy-of-keys";
}  // namespace keys

}  // namespace dfs
