// Files that a mount has open after they lost their last name.
//
// A removal does not know who has a file open: it moves the file to history as ever. A mount that
// misses an open file takes it from there (KeepFile). The inode then has `links` 0 and makes no
// more history. It ends when the last session releases it. So open and close cost no log entry.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/versioned_rows.h"
#include "messages/mounts.h"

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
  DFS_FIELDS(path, pool, since, quotas, holders)

  bool is_kept_for(const Requester& who) const;
};
inline std::string nameless_key(Ino ino) {
  return keys::with_u64(keys::kNameless, ino);
}

Result<bool> keeps_nameless(Rows& rows, MountId mount, Ino ino);
// The file grows or shrinks by so many bytes. `over_quota`.
Result<void> charge_nameless(VersionedRows& rows, Ino ino, int64_t bytes);
Result<void> release_nameless(VersionedRows& rows, MountId mount, Ino ino);

}  // namespace dfs
