// In which pool an object is, and which pools may take it (moves.md).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/rows/safety_rows.h"
#include "actors/monitor/tree/pool_safety.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// The file or the version for which a move is meant.
struct MovedFile {
  Ino ino = 0;
  uint64_t version = 0;  // 0: one in history
  Ino directory = 0;     // of the name that the move has found; 0: not known
  Ino root = 0;          // of the order, the rule or the bucket
  bool is_present = false;
  bool operator==(const MovedFile&) const = default;
};

// Content that is to move.
struct ColdFile {
  Ino ino = 0;  // 0: a former version
  std::vector<Slice> slices = {};
  std::string pool = {};                 // empty: the default one
  std::vector<std::string> colder = {};  // objects in these pools stay there
  MovedFile mover = {};
  std::optional<FollowRow> follows = {};  // then only what this row means moves
};

// The pool with this name, for content at `path`. `not_found`; `invalid` with the reason "pool" if
// only one of it and the usual pool of that path is encrypted.
Result<PoolRow> other_pool_for(Rows& rows, const std::string& path, const std::string& name);
Result<PoolRow> pool_like(Rows& rows, const std::string& usual, const std::string& name);

// A user has chosen the pool of this object. The caller stores the row.
void mark_placed(VersionedRows& rows, ObjectRow& row);
void mark_moved(VersionedRows& rows, ObjectRow& row, PoolId from);
// Gives a pool to a small object on the heads. Its pack will be there, also if it was resident. The
// caller stores the row.
Result<void> place_small_object(VersionedRows& rows, ObjectId id, ObjectRow& row, PoolId pool);

// Tells the storage classes of files. It remembers what many files have in common.
class ChosenPools {
 public:
  explicit ChosenPools(Rows& rows) : rows_(rows) {}

  // The pool that a user has chosen for the last object of the file. It is empty if there is none,
  // or if new content at `path` goes there anyway.
  Result<std::string> of(const InodeRow& file, const std::string& path);
  Result<std::string> unless_usual(const std::string& pool, const std::string& path);

 private:
  Result<std::string> name_of(PoolId pool);

  Rows& rows_;
  std::optional<bool> any_;
  std::map<PoolId, std::string> names_;
  std::map<std::string, std::string> usual_;  // by directory
};

}  // namespace dfs
