// A change that a write-back mount has answered, and that the heads do not have yet.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "messages/doors/batches.h"

namespace dfs::mount {

// What a change adds to quotas.
struct Growth {
  uint64_t bytes = 0;
  uint64_t files = 0;
};

struct PendingChange {
  QueuedChange change;
  std::optional<CommitWrites> writes = {};  // not encoded yet, because attributes may join it
  std::vector<Ino> touched = {};  // the answers about these depend on it; the first is its subject
  std::string path = {};          // of its subject
  std::vector<Ino> way = {};      // the directories above that, the nearest first
  size_t event_bytes = 0;
  uint32_t uid = 0;         // for a permit: as the Caller names it
  uint32_t acting_uid = 0;  // and as the heads see it
  bool ends_victim = false;
  Growth growth = {};
  Ino top = 0;  // the directory of its lease, which the heads know
  std::string pool = {};
  // Of writes, for the table of a pack.
  uint64_t file_offset = 0;  // as in FileHint
  uint32_t mode = 0;
  uint64_t size_before = 0;  // of the file

  Ino subject() const { return touched.front(); }
  size_t content_bytes() const { return writes ? writes->content.bytes.size() : 0; }
  bool is_of_inode() const {  // its attributes or content, and not a name
    return change.type == Type::ChangeInode || change.type == Type::CommitWrites;
  }
};

}  // namespace dfs::mount
