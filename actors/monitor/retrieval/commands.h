// The log entries that bring files back from the vault (../retrieval.md).
#pragma once

#include "actors/monitor/rows/pack_rows.h"
#include "messages/cluster/vault_restore.h"
#include "messages/doors/buckets.h"

namespace dfs {

// The leader has found the point of a RestoreFromVault, and the path in it.
struct BeginRetrieval {
  RestoreFromVault wish = {};
  VaultPoint point = {};
  bool is_directory = false;
  DFS_NUMBERED_MESSAGE(BeginRetrieval, 980, wish, point, is_directory)
};

// An object of the point. A restore holds one for each pool in whose directories files name it.
struct FormerObject {
  ObjectId id = 0;
  bool sealed = false;    // that pool is encrypted
  std::string pool = {};  // empty without OrderRow::proves
  auto operator<=>(const FormerObject&) const = default;
  static constexpr size_t kFieldsWrittenAlways = 2;
  DFS_FIELDS(id, sealed, pool)
};

// What takes the place of such an object. Without content, the cluster still has the object itself.
struct RetrievedObject {
  FormerObject former = {};
  std::string pool = {};
  bool placed = false;                   // as in ObjectRow
  PackEntry entry = {};                  // of a small object
  SmallBytesRow bytes = {};              // the content: of a small object on the heads,
  uint64_t pack_offset = 0;              // or a member of the command's pack,
  std::vector<Slice> slices = {};        // or an index with the numbers of the point,
  std::vector<CommitFile> uploads = {};  // or one upload
  bool from_nodes = false;               // the content is a copy of what the cluster has
  static constexpr size_t kFieldsWrittenAlways = 8;
  DFS_FIELDS(former, pool, placed, entry, bytes, pack_offset, slices, uploads, from_nodes)
};

// The restore holds these objects until it ends.
struct KeepRetrieved {
  uint64_t number = 0;
  std::vector<RetrievedObject> objects = {};
  std::vector<StoredPack> packs = {};  // at most one
  uint64_t healed_bytes = 0;           // of living objects that the restore has healed
  DFS_NUMBERED_MESSAGE(KeepRetrieved, 981, number, objects, packs, healed_bytes)
};

enum class RetrievalPhase : uint8_t { tree = 1, buckets = 2, versions = 3 };

// The last thing of the point that is done.
struct RetrievalCursor {
  RetrievalPhase phase = RetrievalPhase::tree;
  std::string path = {};  // empty: nothing of this phase
  std::string key = {};
  uint64_t sequence = 0;
  DFS_FIELDS(phase, path, key, sequence)
};

enum class RetrievedKind : uint8_t {
  enter = 1,  // a directory, before its entries; it can be repeated
  file = 2,   // or link, or special file
  leave = 3,
  publish = 4,  // the unfinished tree gets its name
  bucket = 5,
  version = 6,
};

// As in KeyVersion.
struct RetrievedVersion {
  std::string key = {};
  std::string id = {};
  uint64_t sequence = 0;
  Metadata metadata = {};
  ObjectLock lock = {};
  int64_t made_ms = 0;
  bool latest = false;
  DFS_FIELDS(key, id, sequence, metadata, lock, made_ms, latest)
};

// Its path and its numbers are those of the point.
struct RetrievedItem {
  RetrievedKind kind = RetrievedKind::file;
  std::string path = {};  // for a version: of its bucket
  Ino ino = 0;            // 0: a delete marker
  Blob inode = {};
  std::vector<Xattr> xattrs = {};
  bool sealed = false;  // as in FormerObject
  Blob row = {};        // the QuotaRow of `leave`, or the BucketRow of `bucket`
  RetrievedVersion version = {};
  std::string missed = {};  // not empty: why it does not come
  std::vector<std::string> notes = {};
  bool mends = false;     // the cluster has this file or version, but cannot read its content
  std::string pool = {};  // as in FormerObject
  static constexpr size_t kFieldsWrittenAlways = 4;
  DFS_FIELDS(kind, path, ino, inode, xattrs, sealed, row, version, missed, notes, mends, pool)
};

// Puts the next items into the tree. `unavailable`: the leader must look at them again.
struct PlaceRetrieved {
  uint64_t number = 0;
  uint64_t batch = 0;  // so many of these commands came before
  std::vector<RetrievedItem> items = {};
  DFS_NUMBERED_MESSAGE(PlaceRetrieved, 982, number, batch, items)
};

// A restore has reached its end, or cannot go on.
struct EndRetrieval {
  uint64_t number = 0;
  std::string failure = {};
  DFS_NUMBERED_MESSAGE(EndRetrieval, 983, number, failure)
};

// Erases some rows of the restores that have ended.
struct ClearRetrievals {
  DFS_NUMBERED_MESSAGE(ClearRetrievals, 984)
};

}  // namespace dfs
