// Which files must follow their directories into a safer pool (safety.md#following).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/monitor/rows/safety_rows.h"
#include "actors/monitor/tree/pool_safety.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// What the directories of a file's names ask of its content.
struct PoolDemand {
  SafePool pool;         // the safest of their pools
  KeyId key = 0;         // of one that is encrypted
  bool arrived = false;  // as in FollowRow
};

// Knows what directories say. It remembers each one, so the rows must not change meanwhile.
class PoolDemands {
 public:
  struct Directory {
    std::string pool = {};  // for new files
    bool follows = false;   // a FollowRow covers it
    bool arrived = false;   // as in that row
    bool is_gone = false;   // it has no way to the root any more
  };

  PoolDemands(Rows& rows, const SafePools& pools) : rows_(rows), pools_(pools) {}

  Result<Directory> of_directory(Ino ino);
  // `pool` is that of one name of the file. `ino` is 0 for a former version.
  Result<PoolDemand> of_file(Ino ino, const InodeRow& file, const std::string& pool, bool arrived);
  // Whether an object with bytes must follow.
  Result<bool> is_unmet(const PoolDemand& demand, ObjectId id, const ObjectRow& row);

 private:
  Rows& rows_;
  const SafePools& pools_;
  std::map<Ino, Directory> known_;
};

// Content inside of an inode is on all heads. It can only lack encryption.
inline bool has_unmet_bytes(const PoolDemand& demand, const InodeRow& file) {
  return demand.arrived && demand.key != 0 && !file.encrypted && !file.content.bytes.empty();
}

Result<void> mark_follower(VersionedRows& rows, Ino ino, FollowRow why);
// All files, if the cluster has several pools.
Result<void> mark_all_followers(VersionedRows& rows);
// Marks each inode that the command has put into a safer place, or that has got less safe content.
// `names` has the inodes with a new entry, and the keys of these entries.
Result<void> mark_new_followers(VersionedRows& rows, const std::vector<InodeChange>& changes,
                                const std::vector<std::pair<Ino, std::string>>& names);

}  // namespace dfs
