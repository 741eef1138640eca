// Copies a file, a link or a tree inside the cluster, from now or from the past.
#pragma once

#include <string>

#include "actors/client/trees/tracker.h"

namespace dfs::trees {

// What a copy does where the target has an entry already.
enum class Existing : uint8_t {
  replace,       // a file gets a new version; a directory keeps its other entries
  keep,          // the entry stays, whatever it is
  keep_if_same,  // as `replace`, but a file with that content gets only the attributes
  refuse,        // `to` must be a free name in a directory that exists
};

struct Copy {
  std::string from;
  std::string to;
  Moment at = {};  // of `from`
  Existing existing = Existing::replace;
  // Keeps times, owners, access lists and the attributes of directories, as far as the asker may.
  // Names of one file in the tree stay names of one file.
  bool whole = false;
  bool follows_link = false;  // at `from`, to a file; else the copy is a link too
  bool in_place = false;      // a single file replaces a link at `to`, as the files of a tree do
  bool shallow = false;       // a directory comes without its entries
  std::string directory_xattr = {};  // directories keep this attribute, also without `whole`
  bool dry_run = false;
  uint32_t jobs = 4;
  LockOptions lock = {};
};

// Follows no link below `from` or `to`. It copies many files in one request, and holds a few
// thousand names in memory, however large the tree is. With `whole` it also holds one name of each
// file with hard links. The tracker hears a step for each file and hard link, and for a link at
// `from`.
Task<Result<void>> copy(Client& client, Copy order, Tracker& tracker);

}  // namespace dfs::trees
