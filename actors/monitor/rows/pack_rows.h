// The rows of small objects and packs (packs.md).
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "actors/monitor/rows/rows.h"
#include "messages/doors/packs.h"
#include "messages/key_wrap.h"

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

inline uint64_t bytes_of_pool(const std::vector<PoolBacklog>& all, PoolId pool) {
  const auto found = std::ranges::find(all, pool, &PoolBacklog::pool);
  return found == all.end() ? 0 : found->bytes;
}

struct PackingRow {
  static constexpr bool kVersioned = false;
  Packing state;
  // How far the search for older small objects is: first in the files, then by number.
  Ino next_ino = 0;  // UINT64_MAX: all files are done
  uint64_t next_offset = 0;
  ObjectId next_object = 0;
  // The waiting bytes by pool. It lacks those that were queued below kServersLevel.
  std::vector<PoolBacklog> backlogs = {};
  // The resident objects, and their bytes by pool. `state` and `backlogs` do not count them.
  uint64_t resident = 0;
  std::vector<PoolBacklog> residents = {};
  DFS_FIELDS(state, next_ino, next_offset, next_object, backlogs, resident, residents)

  uint64_t backlog_of(PoolId pool) const { return bytes_of_pool(backlogs, pool); }
};

// A small object that waits for a pack, or is resident. Its pool and its number are in the key.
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
  uint64_t members = 0;      // that live
  uint64_t live_bytes = 0;   // of those, with their tags
  uint64_t room = 0;         // the bytes behind its table
  bool marked = false;       // it has a RewriteRow
  bool stays = false;        // the packer never rewrites it
  bool compressed = false;   // as in StoredPack
  uint64_t saved_bytes = 0;  // of the live members, by compression
  uint64_t expanded_bytes() const { return live_bytes + saved_bytes; }
  bool is_encrypted() const { return key.bytes.size() != kKeyBytes; }
  KeyId pool_key() const { return is_encrypted() ? wrapped_with(key.bytes) : 0; }
  // Several such packs fit into one.
  bool is_tiny() const {
    return room < kPackBytes / 8 && members <= kPackMembersMax / 4 &&
           expanded_bytes() <= kPackBytes / 2;
  }
  DFS_FIELDS(key, pool, members, live_bytes, room, marked, stays, compressed, saved_bytes)
};

// Whether a new pack of this pool would store the member as it is.
inline bool has_format_of(const PoolView& pool, const PackRow& pack, const ObjectRow& member) {
  if (saved_by_frames(member.size, member.frames) > 0) return pool.compress;
  if (pool.compress) return pack.compressed;
  return member.frames.empty() != (pool.frames && member.size > kFrameBytes);
}

// All members that a pack ever had. It is apart from the PackRow, whose counts change often.
struct PackMembersRow {
  static constexpr bool kVersioned = false;
  std::vector<ObjectId> objects;
  DFS_FIELDS(objects)
};

// The packer is to move the live members of the pack in the key into a new pack. For a tiny pack,
// it waits until there are enough of them.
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
inline constexpr const char* kResidents = "small-resident/";
inline constexpr const char* kTinyPacks = "small-tiny/";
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
inline std::string residents_in(PoolId pool) {  // the prefix
  return numbered(kResidents, pool);
}
// Of the WaitingRow of a small object.
inline std::string queued(ObjectId object, const ObjectRow& row) {
  return numbered(row.resident ? residents_in(row.pool) : waiting_in(row.pool), object);
}
inline std::string tiny_packs_in(PoolId pool) {  // the prefix
  return numbered(kTinyPacks, pool);
}
inline std::string tiny_pack(ObjectId pack, const PackRow& row) {
  return numbered(numbered(tiny_packs_in(row.pool), row.pool_key()), pack);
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

inline void list_if_tiny(PendingRows& rows, ObjectId id, const PackRow& pack) {
  if (pack.is_tiny() && !pack.stays)
    rows.put(keys::tiny_pack(id, pack), RewriteRow{rows.time_ms()});
}

inline Result<PackingRow> packing_of(Rows& rows) {
  DFS_VALUE(const auto row, rows.get<PackingRow>(keys::kPacking));
  return row.value_or(PackingRow());
}

}  // namespace dfs
