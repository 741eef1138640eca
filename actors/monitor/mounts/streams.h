// The stream of the batches of a write-back mount (messages/doors/batches.h).
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/batches.h"

namespace dfs {

inline constexpr size_t kUserStreamsMax = 1024;  // but for administrators, and tokens for others

struct StreamRow {
  static constexpr bool kVersioned = false;
  std::string user;
  std::string below;  // of the ticket
  MountId mount = 0;  // the session that used it last
  int64_t used_ms = 0;
  uint64_t applied = 0;                  // the number of its last batch
  std::vector<InodeRange> numbers = {};  // that it has not used yet
  // From feature level 11 on.
  std::string path = {};  // that is mounted
  uint64_t last = 0;      // CommitChanges::last of its last batch
  DFS_FIELDS(user, below, mount, used_ms, applied, numbers, path, last)

  // False if the stream does not have the number. Lower numbers are gone afterwards.
  bool take(Ino ino);
};

// It also forgets the streams of sessions that ended a day ago.
Result<StreamRow> begin_stream(VersionedRows& rows, MountId mount);
// `expired` if there is none, `denied` if it is another user's.
Result<StreamRow> stream_of(Rows& rows, StreamId stream, const Requester& who);
// Adds inode numbers if few are left.
Result<void> store_stream(VersionedRows& rows, StreamId stream, StreamRow& row);
// An unknown stream is no error.
Result<void> end_stream(VersionedRows& rows, StreamId stream);

}  // namespace dfs
