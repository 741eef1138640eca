// The sessions of mounts (messages/doors/mounts.h), and which files each one holds.
#pragma once

#include <string>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/mounts.h"

namespace dfs {

// Its number is that of the log entry that opened it.
struct MountRow {
  static constexpr bool kVersioned = false;
  static constexpr bool kDecodedOnce = true;
  std::string user;
  std::string below;  // of the ticket
  std::string host;
  std::string path;
  std::string directory;
  int64_t opened_ms = 0;
  uint64_t held_files = 0;
  Blob permit_key = {};         // a secret of the heads (callers.h)
  int64_t barred_until_ms = 0;  // it gets no lease before that, because one was broken
  MountId first = 0;            // the first session of this mount; 0: this one
  DFS_FIELDS(user, below, host, path, directory, opened_ms, held_files, permit_key, barred_until_ms,
             first)

  MountId writer(MountId own) const { return first != 0 ? first : own; }
  MountView view(MountId own) const {
    return {own, user, host, path, directory, opened_ms, held_files};
  }
};
inline std::string mount_key(MountId mount) {
  return keys::with_u64(keys::kMount, mount);
}

// `fenced` if it has ended, `denied` if it is another user's.
Result<MountRow> session_of(Rows& rows, MountId mount, const Requester& who);

// Its locks count for nothing from now on. ClearMounts removes them later.
Result<void> end_session(VersionedRows& rows, MountId mount, const MountRow& row, const char* why);

// Notes whether the end of the session must release something of this file.
Result<void> set_held(VersionedRows& rows, MountId mount, Ino ino, bool held);

// These are in file_locks.cc.
Result<void> drop_file_locks(VersionedRows& rows, MountId mount, Ino ino);
// The holder of a lease on the locks of the file is silent. It may hold any lock, so it gets all.
Result<void> lock_whole_file(VersionedRows& rows, MountId mount, Ino ino);
// The mount gets these locks, if it has such a lease, or had one that was broken.
Result<void> take_returned_locks(VersionedRows& rows, MountId mount, const ReturnedLease& returned,
                                 bool is_held);

// A mount began with a ticket for `below`. It may go on with each ticket of its user that reaches
// the mounted directory.
Result<bool> reaches_as_far(Rows& rows, const Requester& who, const std::string& below,
                            const std::string& mounted);

struct MountRoot {
  std::string path;
  OpenMountReply reply;  // without a session
};
// The directory, if the ticket may mount it.
Result<MountRoot> find_mount_root(Rows& rows, const At& at, const Requester& who);

}  // namespace dfs
