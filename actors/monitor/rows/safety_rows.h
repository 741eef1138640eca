// The rows and commands that keep each file as safe as its directory says (safety.md).
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/pack_rows.h"

namespace dfs {

// The file or the tree in the key may have content that is less safe than its directory says.
struct FollowRow {
  static constexpr bool kVersioned = false;
  LogIndex since = 0;
  // It has come from a less safe place. So content also follows if a user has chosen its pool, or
  // if it only lacks encryption.
  bool arrived = false;
  bool compresses = false;  // the mover gives its content the compression of its pool
  DFS_FIELDS(since, arrived, compresses)
};

struct Followed {
  Ino ino = 0;
  LogIndex since = 0;
  DFS_FIELDS(ino, since)
};
// Erases these FollowRows, unless a later entry has written them again.
struct EndFollowing {
  std::vector<Followed> done = {};
  DFS_NUMBERED_MESSAGE(EndFollowing, 1109, done)
};

inline constexpr size_t kHoldsAtOnce = 2048;
// These objects may move into a less safe pool. No further file gets them from now on.
struct HoldObjects {
  std::vector<ObjectId> objects = {};
  DFS_NUMBERED_MESSAGE(HoldObjects, 1113, objects)
};
// Ends up to `limit` holds.
struct ReleaseObjects {
  uint32_t limit = kHoldsAtOnce;
  DFS_NUMBERED_MESSAGE(ReleaseObjects, 1117, limit)
};

// The leader needs the paths of inodes (tree/names.h).
struct BeginNameIndex {
  DFS_NUMBERED_MESSAGE(BeginNameIndex, 1121)
};
// The leader has stored ranges of one file anew. Other files keep the former objects.
struct FinishFileRewrite {
  CommitWrites writes;
  PoolId pool = 0;
  bool placed = false;  // as in ObjectRow
  DFS_NUMBERED_MESSAGE(FinishFileRewrite, 1125, writes, pool, placed)
};

namespace keys {

inline constexpr const char* kFollows = "move-follow/";
inline constexpr const char* kLastFollow = "move-follow-last";  // a FollowRow with the newest entry
inline constexpr const char* kHeldObjects = "move-held/";

inline std::string follow(Ino ino) {
  return numbered(kFollows, ino);
}
inline std::string held_object(ObjectId object) {
  return numbered(kHeldObjects, object);
}

}  // namespace keys

inline Result<bool> is_object_held(Rows& rows, ObjectId object) {
  DFS_VALUE(const auto hold, rows.get<MarkRow>(keys::held_object(object)));
  return hold.has_value();
}

}  // namespace dfs
