// The conversation "slices": reading and writing any part of a file. The monitor answers.
//
//   write:  PlanFile and blocks to storage, unless the bytes are few; then CommitWrites
//   read:   ReadSlices, then blocks from storage
//
// Objects never change. A write makes a new object, and its commit says which bytes of the file the
// object holds. Bytes in no slice are zeros.
//
// A writer that will go on marks its version as unfinished. Its next commit amends that version, so
// history keeps one version for all fsync calls between an open and a close. A snapshot,
// FinishVersion, any other change of the file, and the age of kUnfinishedMsMax finish the version.
#pragma once

#include <string>
#include <vector>

#include "messages/doors/inodes.h"

namespace dfs {

inline constexpr size_t kMemberBytesMax = 1 << 20;  // of a small object in a pack (packs.h)
inline constexpr size_t kWritesMax = 512;           // ranges of one commit
inline constexpr uint64_t kChunkBytes = 4 << 20;    // the unit in which writers defragment
inline constexpr int64_t kUnfinishedMsMax = 600'000;
inline constexpr int64_t kWriterClockMs = 60'000;  // how far a writer's time may be from the log's
inline constexpr size_t kAttributeChangesMax = 4;  // that travel with one commit
inline constexpr size_t kSmallFilesAheadMax = 256;
inline constexpr size_t kBytesAheadMax = 512 * 1024;

struct FileRange {
  uint64_t offset = 0;
  uint64_t length = 0;
  uint64_t end() const { return offset + length; }
  bool operator==(const FileRange&) const = default;
  DFS_FIELDS(offset, length)
};

// FileHint::file_offset for an object with these ranges of a file that had this size.
uint64_t hinted_offset(const std::vector<FileRange>& ranges, uint64_t file_size);

// An object on storage nodes, as a reader needs it.
struct ObjectView {
  Layout layout;
  uint64_t size = 0;    // as stored
  uint32_t crc32c = 0;  // likewise
  Seal seal = {};       // with the key as it is: not wrapped
  Blob grant = {};
  DFS_FIELDS(layout, size, crc32c, seal, grant)
};
// The stored length of each frame of a member, before its encryption (packs/pack_format.h). Empty:
// the member is one piece with one tag.
using MemberFrames = std::vector<uint32_t>;
// These take the length of the content.
bool are_frames_of(uint64_t length, const MemberFrames& frames);
uint64_t bytes_in_pack(uint64_t length, const MemberFrames& frames);  // with the tags
uint64_t saved_by_frames(uint64_t length, const MemberFrames& frames);

// A small object in a pack (packs.h).
struct PackMember {
  uint64_t offset = 0;  // in the pack; 0: there is no member
  uint64_t length = 0;  // of its content
  Blob key = {};
  MemberFrames frames = {};
  FileRange stored() const { return {offset, bytes_in_pack(length, frames)}; }
  static constexpr size_t kFieldsWrittenAlways = 3;
  DFS_FIELDS(offset, length, key, frames)
};
struct SliceView {
  FileRange range;
  ObjectId object = 0;  // 0: the heads keep the bytes, and `bytes` has them
  uint64_t object_offset = 0;
  Blob bytes = {};
  PackMember member = {};  // if `object` is a pack; `object_offset` then counts inside the member
  bool is_packed() const { return member.offset != 0; }
  DFS_FIELDS(range, object, object_offset, bytes, member)
};

// All slices from the offset that was asked for up to `until`, in order.
struct SliceList {
  InodeInfo info;
  uint64_t until = 0;  // UINT64_MAX: no slice follows
  std::vector<SliceView> slices = {};
  std::vector<ObjectView> objects = {};
  std::vector<GroupRoute> routes = {};
  std::string path = {};  // of the file; of one without a name its last path
  Ino parent = 0;
  Freshness freshness = {};
  OpenPermit permit = {};  // for a request that names a mount
  bool has_frames() const;
  bool has_coded_objects() const;
  const char* invalid() const;
  DFS_MESSAGE(SliceList, info, until, slices, objects, routes, path, parent, freshness, permit)
};
// Tells where the bytes of a range are. The answer may end earlier, or go a little further. With an
// empty range it only opens the file. The owner and the holder of a permit may read whatever the
// mode says, because an open file stays readable after chmod(2).
struct ReadSlices {
  At file;
  Caller as = {};
  FileRange range = {};
  uint32_t rights = 0;  // that the caller must have by the mode, as for open(2)
  bool stale = false;
  Moment at = {};
  MountId mount = 0;     // the caller opens it in this session: the reply has a permit for `rights`
  bool locates = false;  // as in OpenFile
  bool packs = false;    // likewise
  bool codes = false;    // likewise
  bool frames = false;   // as in OpenFile
  using Reply = SliceList;
  const char* invalid() const;
  DFS_MESSAGE(ReadSlices, file, as, range, rights, stale, at, mount, locates, packs, codes, frames)
};

struct SmallFileList {
  std::vector<SliceList> files;
  Freshness freshness = {};
  DFS_MESSAGE(SmallFileList, files, freshness)
};
// Opens files for reading, and tells all their slices. The answer leaves out the files that the
// caller may not read, and those above kSmallWriteBytesMax. It ends at about kBytesAheadMax.
struct ReadSmallFiles {
  std::vector<Ino> inos;
  Caller as = {};
  MountId mount = 0;    // as in ReadSlices
  bool packs = false;   // the asker reads packs; else the answer leaves out packed files
  bool codes = false;   // likewise, for files with coded objects
  bool frames = false;  // likewise, for files with frames
  using Reply = SmallFileList;
  const char* invalid() const {
    return inos.size() > kSmallFilesAheadMax ? "there are more than 256 files" : as.invalid();
  }
  DFS_MESSAGE(ReadSmallFiles, inos, as, mount, packs, codes, frames)
};

// An upload whose blocks are durable; the fields are those of CommitFile.
struct StoredObject {
  Layout layout;
  std::vector<GroupWrites> writes = {};
  uint32_t copies = 0;
  Blob grant = {};
  Seal seal = {};
  DFS_FIELDS(layout, writes, copies, grant, seal)
};

// What a commit does with its `ranges`.
enum class Edit : uint8_t {
  write = 1,    // they get the bytes of the content or object, one range after the other
  append = 2,   // likewise one range, at the end that the file has when the log applies the entry
  rewrite = 3,  // like write, with the bytes that they have in `version`; the version stays
  punch = 4,    // one range becomes zeros; the size stays
  resize = 5,   // the file ends where the one range ends
  extend = 6,   // likewise, but the file never shrinks
  copy = 7,     // one range gets the bytes of the file `source`; no byte moves
};

struct CommitWritesReply {
  InodeInfo info;
  FileRange range = {};  // where an append went; how much was copied, which may be less
  // Offsets of chunks that the writer should rewrite: when the file is idle, and at once.
  std::vector<uint64_t> fragmented = {};
  std::vector<uint64_t> urgent = {};
  Receipt receipt = {};
  DFS_MESSAGE(CommitWritesReply, info, range, fragmented, urgent, receipt)
};
// Changes the content of a file in one log entry. Errors as CommitFile; `fenced` if the session
// `mount` has ended; `conflict` if the file is not at `version`. A rewrite tolerates later appends.
struct CommitWrites {
  At file;
  Caller as = {};
  Edit edit = Edit::write;
  std::vector<FileRange> ranges = {};      // in order, without overlap
  Blob content = {};                       // at most kSmallWriteBytesMax; else
  std::vector<StoredObject> objects = {};  // one object
  uint32_t crc32c = 0;                     // of the bytes of either
  bool content_wrapped = false;            // by the head, for the log; refused from anybody else
  Ino source = 0;
  uint64_t source_offset = 0;
  MountId mount = 0;
  uint64_t version = UINT64_MAX;  // UINT64_MAX: any
  uint64_t amends = 0;            // the unfinished version that this writer committed last
  bool unfinished = false;
  int64_t written_ms = 0;  // the new modification time, if the log's clock is within a minute of it
  UnderLocks under = {};
  // `conflict` if InodeInfo::replaced is higher: of the source of a copy, else of the file itself.
  uint64_t source_replaced = UINT64_MAX;
  // From feature level 6 on, these follow in the same entry. Their `at` and `as` are not used.
  std::vector<ChangeInode> then = {};
  int64_t then_ms = 0;  // their time, by the rule of `written_ms`
  // In a batch, without content and objects: the bytes are the member at this offset of its pack.
  uint64_t pack_offset = 0;
  using Reply = CommitWritesReply;
  bool has_bytes() const { return edit <= Edit::rewrite; }
  bool is_packed() const { return pack_offset != 0 && content.bytes.empty() && objects.empty(); }
  uint64_t bytes() const;  // of all ranges
  const char* invalid() const;
  DFS_MESSAGE(CommitWrites, file, as, edit, ranges, content, objects, crc32c, content_wrapped,
              source, source_offset, mount, version, amends, unfinished, written_ms, under,
              source_replaced, then, then_ms, pack_offset)
};

// Finishes the present version of a file, so that it stays readable while the writer goes on. Every
// user who may read the file may ask.
struct FinishVersion {
  At file;
  using Reply = InodesChanged;
  const char* invalid() const { return file.invalid(); }
  DFS_MESSAGE(FinishVersion, file)
};

}  // namespace dfs
