// Holds each file against the pool of its directory (actors/monitor/safety.md). It follows the
// table entry by entry, and knows nothing of marks and holds.
//
// - A copy shares only content that is in the pool of its directory.
// - A move takes copies only from files for which it may have been meant.
// - In the end, each file has what its first directory and its renames have promised.
#pragma once

#include <map>
#include <set>

#include "actors/monitor/tree/pool_safety.h"
#include "actors/table/mem_table.h"
#include "tests/sim/copies_checker.h"
#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

class PlaceWatch {
 public:
  // It begins with the table of that head.
  PlaceWatch(Stage& stage, CopiesChecker& copies, Process& head);

  // For a time at which no job has work.
  bool check_all_files();

 private:
  struct Stored {
    std::optional<PoolId> pool;  // none: on the heads
    uint32_t copies = UINT32_MAX;
    bool placed = false;
  };
  struct File {
    std::map<ObjectId, Stored> objects;  // as the file names them
    std::set<Ino> above;                 // the directories above its names
    PoolId pool = 0;                     // of its first name
    uint32_t copies = 0;                 // the most that its directories say
    bool encrypts = false;               // one of them does
    bool is_plain = false;               // it has plain bytes
    uint32_t owed = 0;                   // the copies that it must have in the end
    bool owes_key = false;
    uint64_t version = 0;
  };
  // What a batch has done besides the changes of files.
  struct News {
    std::set<Ino> files;
    bool concerns_all = false;
    bool sets_pool = false;              // of a directory, or the copies of a pool
    bool restores = false;               // a former version of a key, or a file from the vault
    std::map<Ino, PoolId> former_pools;  // of the directories of changed files
  };

  void take(const Batch& batch);
  void note(const std::string& key, const std::optional<std::string>& value, News& news);
  std::optional<File> look_at(Ino ino);
  const SafePool& pool_of(Ino directory, std::set<Ino>* above = nullptr);
  void judge(Ino ino, const File* before, File& now, const News& news);
  void judge_copy(Ino ino, const File& now, ObjectId id, const News& news);
  bool may_be_ordered(Ino ino) const;
  std::string name_of(Ino ino);

  Stage& stage_;
  LogIndex applied_ = 0;
  bool is_watching_ = false;  // it has the table that it began with
  MemTable table_;
  SafePools pools_;
  std::map<Ino, File> files_;
  std::map<Ino, File> former_;            // as before the batch
  std::map<Ino, std::set<Ino>> ever_in_;  // the directories that were ever above each file
  std::set<Ino> ordered_;                 // all that an order, a rule or a transition has named
};

}  // namespace dfs::sim::everything
