// Finds out whether other files need objects that are to move into a less safe pool
// (safety.md#moves-into-a-less-safe-pool). No row names the files of an object. So it reads all
// inodes and versions, unless the counts prove that each object has only one file.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/monitor/content/object_pools.h"

namespace dfs {

// A move of one object into a less safe pool.
struct Demotion {
  ObjectId object = 0;  // with the bytes
  uint64_t bytes = 0;
  ObjectId pack = 0;
  PoolId from = 0;
  KeyId key = 0;                              // as key_of_object() gives it
  bool placed = false;                        // as in ObjectRow
  std::multimap<Ino, MovedFile> movers = {};  // the move is meant for these
  // The search finds the rest.
  bool is_sole = false;       // the counts prove that it has no other file
  bool is_needed = false;     // it must stay
  std::set<Ino> linked = {};  // of the movers: another name of that file needs it
};
// By the object as files name it, and by the pool that it is to go to.
using Demotions = std::map<std::pair<ObjectId, PoolId>, Demotion>;

// The objects must be held before the first step, so that no further file gets them.
class SharerSearch {
 public:
  static constexpr size_t kStepRows = 512;

  explicit SharerSearch(Demotions demotions);

  bool has_ended() const { return ranges_.empty(); }
  Result<void> step(Rows& rows);
  Demotions take_result() { return std::move(demotions_); }

 private:
  // A row that names objects.
  struct Namer {
    Ino ino = 0;
    InodeRow file = {};
    LogIndex ended = 0;  // of a former version in history
    Ino bucket = 0;      // these two of a version of a key
    std::string key = {};
  };
  // A directory and those above it.
  struct Way {
    std::vector<Ino> up = {};
    std::string pool = {};
    int64_t moved_ms = 0;  // none of them has got another parent since
  };
  struct Kept {
    Ino directory = 0;
    int64_t created_ms = 0;
  };

  Result<void> load_snapshots(Rows& rows);
  Result<void> read_range(Rows& rows);
  Result<bool> visit(Rows& rows, const Namer& namer, const std::vector<Slice>& slices,
                     bool is_sole);
  Result<void> judge(Rows& rows, const Namer& namer, const SafePool& to, Demotion& demotion);
  Result<bool> names_need(Rows& rows, const Namer& namer, const SafePool& to,
                          const Demotion& demotion);
  Result<bool> snapshots_need(Rows& rows, const Namer& namer, const SafePool& to,
                              const MovedFile& mover);
  Result<bool> is_joined_part(Rows& rows, const Namer& namer);
  Result<std::string> pool_of_key(Rows& rows, const Namer& namer);
  // `at` is a log entry; 0 means now.
  Result<Way> way_of(Rows& rows, Ino directory, LogIndex at);
  bool is_harmed(const std::string& pool, const SafePool& to) const {
    return !to.is_as_safe_as(pools_.named(pool));
  }

  Demotions demotions_;
  std::deque<std::string> ranges_;  // the prefixes of the rows that are still to be read
  bool reads_all_ = false;
  std::string next_;     // the key in the first range
  uint64_t offset_ = 0;  // in the file with that key
  size_t work_ = 0;      // of this step
  std::optional<std::map<LogIndex, Kept>> snapshots_;
  SafePools pools_;
  std::map<std::pair<Ino, LogIndex>, Way> ways_;  // of this step
};

}  // namespace dfs
