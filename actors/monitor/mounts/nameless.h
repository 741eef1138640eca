// Files that a mount has open after they lost their last name.
//
// A removal does not know who has a file open: it moves the file to history as ever. A mount that
// misses an open file takes it from there (KeepFile). The inode then has `links` 0 and makes no
// more history. It ends when the last session releases it. So open and close cost no log entry.
//
// A file of O_TMPFILE begins in this state.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/mounts/inode_paths.h"
#include "messages/doors/mounts.h"

namespace dfs {

struct NamelessHolder {
  MountId mount = 0;
  std::string user;
  DFS_FIELDS(mount, user)
};
struct NamelessRow {
  static constexpr bool kVersioned = false;
  std::string path;  // its last one
  std::string pool;
  LogIndex since = 0;
  std::vector<Blob> quotas;  // the keys of those that count it, if they are older than `since`
  std::vector<NamelessHolder> holders;
  bool unborn = false;  // it never had a name, and may get one
  DFS_FIELDS(path, pool, since, quotas, holders, unborn)

  bool is_kept_for(const Requester& who) const;
};
inline std::string nameless_key(Ino ino) {
  return keys::with_u64(keys::kNameless, ino);
}

// Stores a new inode that has no name. Its `parent` is the directory at `directory`.
Result<void> add_nameless(VersionedRows& rows, MountId mount, const Found& file,
                          const std::string& directory);
// Makes such a file an ordinary one. The caller adds the entry. `not_found` for a removed file.
Result<void> give_first_name(VersionedRows& rows, Located file, const Place& place);

Result<bool> keeps_nameless(Rows& rows, MountId mount, Ino ino);
// The file grows or shrinks by so many bytes. `over_quota`.
Result<void> charge_nameless(VersionedRows& rows, Ino ino, int64_t bytes);
Result<void> release_nameless(VersionedRows& rows, MountId mount, Ino ino);

}  // namespace dfs
