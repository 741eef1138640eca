// A row has all fields of each struct inside it, also those with their default. So a new field in
// such a struct would change the hash of the table, and heads of two releases would disagree. The
// heads write these forms, which have only the fields of release 0.3.0, and read the usual rows.
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/backup.h"
#include "messages/doors/packs.h"

namespace dfs {

// A WaitingRow. The packer adds the other fields of the entry when it writes the pack.
struct StoredWaitingRow {
  static constexpr bool kVersioned = false;
  struct QueuedEntry {
    uint64_t length = 0;
    std::string path = {};
    Ino ino = 0;
    uint32_t mode = 0;
    int64_t written_ms = 0;
    uint64_t file_offset = UINT64_MAX;
    uint32_t crc32c = 0;
    DFS_FIELDS(length, path, ino, mode, written_ms, file_offset, crc32c)
  };
  static StoredWaitingRow of(PackEntry whole) {
    return {{whole.length, std::move(whole.path), whole.ino, whole.mode, whole.written_ms,
             whole.file_offset, whole.crc32c}};
  }
  QueuedEntry entry;
  DFS_FIELDS(entry)
};

// A MissingRow below kServersLevel.
struct StoredMissingRow {
  static constexpr bool kVersioned = false;
  struct MissingVersion {
    Ino ino = 0;
    uint64_t version = 0;
    DFS_FIELDS(ino, version)
  };
  static StoredMissingRow of(const std::vector<MissingFile>& all) {
    StoredMissingRow row;
    for (const MissingFile& file : all) row.files.push_back({file.ino, file.version});
    return row;
  }
  std::vector<MissingVersion> files;
  DFS_FIELDS(files)
};

}  // namespace dfs
