// The conversation "packs": many small objects in one object on the storage nodes. The monitor
// answers. All of it needs feature level 9. actors/monitor/packs.md explains packs.
//
//   write:  PlanFile with `pack`, blocks to storage; then CommitPack, or CommitChanges (batches.h)
//   read:   ReadSlices with `packs` names pack, member and key; then a range from storage
#pragma once

#include <string>
#include <vector>

#include "messages/doors/slices.h"
#include "messages/small_files.h"

namespace dfs {

inline constexpr uint32_t kPacksLevel = 9;
inline constexpr size_t kTinyBytesMax = 512;       // such content stays on the heads
inline constexpr size_t kResidentBytesMax = 4096;  // such a file stays while the heads have room
inline constexpr size_t kPackBytes = 4 << 20;      // writers close a pack at about this size
inline constexpr size_t kPackBytesMax = 8 << 20;   // the heads take no larger one
inline constexpr size_t kPackMembersMax = 1024;
// A head gives a packed file in one reply to the clients that read neither packs nor slices.
inline constexpr size_t kPackedFileBytesMax = kBodyBytesMax - 16 * 1024;
inline constexpr size_t kPackedFilesMax = 256;           // of one CommitPack
inline constexpr size_t kPackPathBytesMax = 256 * 1024;  // all paths of one pack

// What the table of a pack says about one member. Only a rebuild needs more than `length`.
struct PackEntry {
  uint64_t length = 0;
  std::string path = {};  // of its file, when it was packed first; empty: not known
  Ino ino = 0;            // 0: the file was new
  uint32_t mode = 0;
  int64_t written_ms = 0;
  uint64_t file_offset = UINT64_MAX;  // as in FileHint; the default means the whole file
  uint32_t crc32c = 0;
  // Only the packer knows these. With them, a restore finds a member whose former pack is gone.
  ObjectId object = 0;
  uint64_t proof = 0;  // that a head has written `object`
  MemberFrames frames = {};
  static constexpr size_t kFieldsWrittenAlways = 9;
  DFS_FIELDS(length, path, ino, mode, written_ms, file_offset, crc32c, object, proof, frames)
};

struct FramedMember {
  uint64_t offset = 0;
  MemberFrames frames = {};
  DFS_FIELDS(offset, frames)
};

// A pack whose blocks are durable.
struct StoredPack {
  StoredObject object;  // without a seal
  uint64_t size = 0;
  uint32_t crc32c = 0;
  Blob key = {};                          // in an encrypted pool, the wrapped key of the plan
  std::vector<FramedMember> framed = {};  // the other members have no frames
  bool compressed = false;                // the writer has tried to compress each member
  MemberFrames frames_at(uint64_t offset) const;
  bool is_encrypted() const { return key.bytes.size() != kKeyBytes; }
  const char* invalid() const;
  static constexpr size_t kFieldsWrittenAlways = 4;
  DFS_FIELDS(object, size, crc32c, key, framed, compressed)
};

struct PackedFile {
  std::string path;
  uint64_t pack_offset = 0;
  uint64_t size = 0;
  uint32_t crc32c = 0;
  uint32_t mode = 0644;
  GivenAttributes given = {};
  DFS_FIELDS(path, pack_offset, size, crc32c, mode, given)
};
// Like CommitFiles, for files whose bytes are the members of a pack. `conflict` if a file belongs
// to another pool than the pack; `stale_map` as for CommitFile.
struct CommitPack {
  StoredPack pack;
  std::vector<PackedFile> files = {};  // in the order of their offsets
  UnderLocks under = {};               // on each file
  using Reply = CommitFilesReply;
  const char* invalid() const;
  DFS_MESSAGE(CommitPack, pack, files, under)
};

// Only administrators get the counts.
struct Packing {
  bool on = false;
  bool many_pools = false;  // then two directories may need two packs
  bool searching = false;   // for the small objects from before StartPacking
  uint64_t waiting = 0;     // small objects on the heads that the packer will move
  uint64_t waiting_bytes = 0;
  uint64_t members = 0;  // that live
  uint64_t member_bytes = 0;
  uint64_t packs = 0;
  uint64_t pack_bytes = 0;  // of one copy
  uint64_t to_rewrite = 0;  // packs
  uint64_t resident = 0;    // small files that stay on the heads while those have room
  uint64_t resident_bytes = 0;
  uint64_t resident_bytes_max = 0;  // that room, now
  uint64_t saved_bytes = 0;         // of `member_bytes`, by compression
  static constexpr size_t kFieldsWrittenAlways = 10;
  DFS_MESSAGE(Packing, on, many_pools, searching, waiting, waiting_bytes, members, member_bytes,
              packs, pack_bytes, to_rewrite, resident, resident_bytes, resident_bytes_max,
              saved_bytes)
};
// Tells whether the cluster uses packs, and how many it has.
struct GetPacking {
  using Reply = Packing;
  DFS_MESSAGE(GetPacking)
};
// Turns packs on, for ever. The small objects on the heads then move by themselves.
struct StartPacking {
  using Reply = Packing;
  DFS_MESSAGE(StartPacking)
};

}  // namespace dfs
