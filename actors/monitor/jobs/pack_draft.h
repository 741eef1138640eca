// What the packer puts into its next pack. These functions only read the table.
#pragma once

#include <vector>

#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/pack_rows.h"
#include "messages/packs/pack_format.h"

namespace dfs {

struct PackDraft {
  void add(PackMove move, PackItem item);
  bool is_full() const { return bytes >= kPackBytes || moves.size() >= kPackMembersMax; }

  PoolId pool = 0;
  std::vector<PackMove> moves = {};
  std::vector<PackItem> items = {};  // one for each move
  uint64_t bytes = 0;
  bool changes_pool = false;  // as in PackObjects
  bool frees = false;         // these two are as in PlanFile
  KeyId pool_key = 0;
};

// The small objects of a pool that wait on the heads, from the number `next` on. The draft is empty
// unless the first one was written before `due_ms`. It advances `next`.
Result<PackDraft> draft_of_waiting(Rows& rows, PoolId pool, ObjectId& next, int64_t due_ms,
                                   const Unwrap& unwrap);

struct QueueChoice {
  int64_t due_ms = INT64_MAX;   // a draft begins only with an object that was written before
  uint64_t bytes = UINT64_MAX;  // so many are enough
};
// Adds the oldest resident objects of its pool to the draft, likewise.
Result<void> add_residents(Rows& rows, PackDraft& draft, ObjectId& next, const QueueChoice& choice,
                           const Unwrap& unwrap);

// A pack whose live members move.
struct OldPack {
  struct Member {
    ObjectId object = 0;
    FileRange place;  // with the length of its content
    MemberFrames frames = {};
  };
  ObjectId id = 0;
  std::vector<Member> members = {};  // that live
  uint64_t bytes = 0;                // of the whole pack, if it is marked
};

struct RewriteChoice {
  PoolId pool = 0;
  int64_t due_ms = INT64_MAX;  // packs that were marked later wait
  uint64_t room = UINT64_MAX;  // for the new pack
  bool compress = false;       // as the pool has it
};
struct Rewrites {
  std::vector<OldPack> packs = {};  // their live members fill about one new pack
  bool too_large = false;           // a pack is left out, because there is no room for its members
  bool more = false;                // the search has not reached the last marked pack
};
// The next marked packs, from the number `next` on. It advances `next`.
Result<Rewrites> packs_to_rewrite(Rows& rows, ObjectId& next, const RewriteChoice& choice);

// The tiny packs that are due, of the first pool key that has at least kMergedPacksMin of them.
inline constexpr size_t kMergedPacksMin = 16;
// Compressed packs are smaller, so the headers and tails of their blocks weigh more.
inline constexpr size_t kMergedCompressedPacksMin = 4;
Result<std::vector<ObjectId>> due_tiny_packs(Rows& rows, const RewriteChoice& choice);
// As many of those as fit into one new pack.
Result<std::vector<OldPack>> packs_to_merge(Rows& rows, const RewriteChoice& choice);

// The present packs of these small objects. It leaves out the dead.
Result<std::vector<OldPack>> packs_of_members(Rows& rows, const std::vector<ObjectId>& members);

// Opens the live members of a pack, and adds them to the draft. It leaves out what the key does not
// open, and then returns false. It is slow, so it belongs on the pool.
bool add_members(PackDraft& draft, const OldPack& old, std::string_view key,
                 std::string_view bytes);

// Gives each entry the path that its file has now. Programs often write a file and then rename it.
// Inodes know their names only in a cluster with a mount or a share.
void refresh_paths(Rows& rows, PackDraft& draft);
// Lets the table say which object each member is, for a restore. `secret` is member_secret().
void name_members(PackDraft& draft, std::string_view secret);

}  // namespace dfs
