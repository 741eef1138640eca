// The attributes of a file or directory, as the replies of the monitor tell them.
#pragma once

#include <string>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

enum class FileType : uint8_t {
  file = 1,
  directory = 2,
  link = 3,  // symbolic (links.h)
  fifo = 4,
  socket = 5,
  block_device = 6,
  character_device = 7,
};
const char* type_word(FileType type);  // as in JSON: "file", "block-device"
// These have attributes and no content. They mean something only in a mount.
constexpr bool is_special(FileType type) {
  return type >= FileType::fifo;
}
constexpr bool is_device(FileType type) {
  return type == FileType::block_device || type == FileType::character_device;
}

struct InodeInfo {
  Ino ino = 0;
  FileType type = FileType::file;
  uint32_t mode = 0;
  uint32_t uid = 0;
  uint32_t gid = 0;
  uint64_t size = 0;
  uint64_t links = 1;  // a directory: 2 + its subdirectories
  int64_t created_ms = 0;
  int64_t modified_ms = 0;  // of the content; its writer may say when (GivenAttributes)
  uint64_t version = 0;     // of the content, from 1; grows with each put
  uint32_t crc32c = 0;      // of the whole content
  ObjectId object = 0;      // 0: directory, content inline, or `sliced`
  uint64_t block_bytes = 0;
  std::string pool = {};     // of a directory that says where new files below it go; else empty
  bool has_acl = false;      // an access or a default one; StatReply tells them
  bool encrypted = false;    // of a file: its content is (seal.h)
  bool crc32c_known = true;  // not after writes inside the file, or some rebuilds
  std::string target = {};   // of a symbolic link
  uint32_t modified_ns = 0;  // what modified_ms leaves out: 0 to 999,999
  int64_t changed_ms = 0;    // last change of content or attributes, by the log's clock
  bool mode_known = false;   // else it may have its mode because its writer told none
  bool has_xattrs = false;
  uint32_t list_bits = 0;   // of the mode: those that only its access list gives (attributes.h)
  int64_t accessed_ns = 0;  // as it was set last, else the time of creation; reads do not set it
  uint64_t device = 0;      // of a device node
  uint64_t holes = 0;       // bytes of a file that take no space
  bool sliced = false;      // ReadSlices tells where the content is (slices.h)
  bool unfinished = false;  // its writer may still amend this version
  uint64_t replaced = 0;    // the last version that took the place of all content, as a put does
  bool has_rules = false;   // a rule applies that mounts do not know, so only the heads judge
  uint32_t stamp = 0;       // without a checksum, it tells equal versions of two timelines apart
  // For a copy without the list.
  uint32_t plain_mode() const { return mode & ~list_bits; }
  static constexpr size_t kFieldsWrittenAlways = 29;
  DFS_FIELDS(ino, type, mode, uid, gid, size, links, created_ms, modified_ms, version, crc32c,
             object, block_bytes, pool, has_acl, encrypted, crc32c_known, target, modified_ns,
             changed_ms, mode_known, has_xattrs, list_bits, accessed_ns, device, holes, sliced,
             unfinished, replaced, has_rules, stamp)
};

}  // namespace dfs
