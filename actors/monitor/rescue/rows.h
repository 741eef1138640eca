// The rows of the rescues (../rescue.md).
#pragma once

#include "actors/monitor/rows/move_rows.h"
#include "actors/replica/state_hash.h"
#include "messages/cluster/rescue.h"

namespace dfs::rescue {

struct RescueRow {
  static constexpr bool kVersioned = false;
  NoteRescue note = {};  // the last one
  int64_t noted_ms = 0;
  uint64_t files = 0;  // that it has brought
  std::string directory = {};
  DFS_FIELDS(note, noted_ms, files, directory)
};

// It stays when the file is whole. So no other head brings that file again.
struct RescuedFileRow {
  static constexpr bool kVersioned = false;
  uint64_t until = 0;
  std::vector<Slice> slices = {};  // so far; one reason for their objects to live
  bool has_plain = false;          // one of these is not encrypted
  DFS_FIELDS(until, slices, has_plain)
};

inline constexpr const char* kRescues = "rescue-run/";
inline constexpr size_t kRescuesKept = 16;
inline constexpr uint64_t kAnyContent = 0;  // the digest of a file whose row cannot be read

inline std::string rescued_file_key(const ContentMark& content) {
  return keys::numbered(keys::numbered("rescue-file/", content.ino), content.digest);
}

// A rename or a change of the attributes leaves it as it is.
inline ContentMark content_mark(Ino ino, const InodeRow& inode) {
  InodeRow content;
  content.created_ms = inode.created_ms;
  content.written_ms = inode.content_ms();
  content.size = inode.size;
  content.crc32c = inode.crc32c;
  content.content = inode.content;
  content.slices = inode.slices;
  return {ino, mix(0, encode_row(content))};
}

}  // namespace dfs::rescue
