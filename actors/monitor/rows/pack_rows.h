// The rows of small objects and packs (packs.md).
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "actors/monitor/rows/rows.h"
#include "messages/doors/packs.h"

namespace dfs {

inline constexpr const char* kRepackTask = "repack";  // the id of the task that rewrites packs

// Apart from the ObjectRow, whose count changes often.
struct SmallBytesRow {
  static constexpr bool kVersioned = false;
  Blob bytes;
  bool wrapped = false;  // with the key of its pool
  uint64_t size() const { return bytes.bytes.size() - (wrapped ? kWrapBytes : 0); }
  DFS_FIELDS(bytes, wrapped)
};

struct PoolBacklog {
  PoolId pool = 0;
  uint64_t bytes = 0;
  DFS_FIELDS(pool, bytes)
};

struct PackingRow {
  static constexpr bool kVersioned = false;
  Packing state;
  // How far the search for older small objects is: first in the files, then by number.
  Ino next_ino = 0;  // UINT64_MAX: all files are done
  uint64_t next_offset = 0;
  ObjectId next_object = 0;
  // The waiting bytes by pool. It lacks those that were queued below kServersLevel.
  std::vector<PoolBacklog> backlogs = {};
  DFS_FIELDS(state, next_ino, next_offset, next_object, backlogs)

  uint64_t backlog_of(PoolId pool) const {
    const auto found = std::ranges::find(backlogs, pool, &PoolBacklog::pool);
    return found == backlogs.end() ? 0 : found->bytes;
  }
};

// A small object that waits for a pack. Its pool and its number are in the key.
struct WaitingRow {
  static constexpr bool kVersioned = false;
  PackEntry entry;
  DFS_FIELDS(entry)
};

// What a pack has besides its ObjectRow.
struct PackRow {
  static constexpr bool kVersioned = false;
  Blob key;  // as StoredPack has it
  PoolId pool = 0;
  uint64_t members = 0;     // that live
  uint64_t live_bytes = 0;  // of those, with their tags
  uint64_t room = 0;        // the bytes behind its table
  bool marked = false;      // it has a RewriteRow
  bool stays = false;       // the packer never rewrites it
  bool is_encrypted() const { return key.bytes.size() != kKeyBytes; }
  DFS_FIELDS(key, pool, members, live_bytes, room, marked, stays)
};

// All members that a pack ever had. It is apart from the PackRow, whose counts change often.
struct PackMembersRow {
  static constexpr bool kVersioned = false;
  std::vector<ObjectId> objects;
  DFS_FIELDS(objects)
};

// The packer is to move the live members of the pack in the key into a new pack.
struct RewriteRow {
  static constexpr bool kVersioned = false;
  int64_t marked_ms = 0;
  DFS_FIELDS(marked_ms)
};

struct FoundMember {
  ObjectId object = 0;
  Ino ino = 0;  // of the file that has taken it
  DFS_FIELDS(object, ino)
};
// A pack between ImportPack and ReleasePack.
struct FoundPackRow {
  static constexpr bool kVersioned = false;
  std::vector<FoundMember> members;
  DFS_FIELDS(members)
};

namespace keys {

inline constexpr const char* kPacking = "small-state";
inline constexpr const char* kRewrites = "small-rewrite/";
inline constexpr const char* kWaiting = "small-queue/";
inline constexpr const char* kPacks = "small-pack/";

inline std::string numbered(std::string prefix, uint64_t number) {
  append_u64(prefix, number);
  return prefix;
}
inline std::string small_bytes(ObjectId object) {
  return with_u64(kSmallBytes, object);
}
inline std::string waiting_in(PoolId pool) {  // the prefix
  return numbered(kWaiting, pool);
}
inline std::string waiting(PoolId pool, ObjectId object) {
  return numbered(waiting_in(pool), object);
}
inline std::string pack(ObjectId pack) {
  return numbered(kPacks, pack);
}
inline std::string pack_members(ObjectId pack) {
  return numbered("small-members/", pack);
}
inline std::string found_pack(ObjectId pack) {
  return numbered("small-found/", pack);
}
inline std::string rewrite(ObjectId pack) {
  return numbered(kRewrites, pack);
}

}  // namespace keys

inline Result<PackingRow> packing_of(Rows& rows) {
  DFS_VALUE(const auto row, rows.get<PackingRow>(keys::kPacking));
  return row.value_or(PackingRow());
}

}  // namespace dfs
