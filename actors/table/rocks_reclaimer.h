// Gives the space of removed rows back to the disk. RocksDB compacts only when new rows come, and
// it does not count the large values, which are in blob files.
//
// 1. A compaction of the keys finds out which values are unused. It copies no large value, so it
//    needs little space. A blob file without a used value goes away.
// 2. The used values of a blob file that is partly unused are written again, like new rows. Then
//    step 1 removes that file. A round takes only as many files as the disk has room for.
#pragma once

#include <array>
#include <atomic>
#include <bitset>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "actors/table/rocks_damage.h"
#include "actors/table/rocks_parts.h"
#include "actors/table/rocks_table.h"
#include "actors/table/rocks_worker.h"

namespace dfs {

class RocksReclaimer {
 public:
  // What only the table can do. Both are called on the reclaimer's thread.
  struct Owner {
    std::function<Result<void>()> hand_over;  // gives RocksDB the changes that are held back
    std::function<Result<void>(const std::string& key)> write_again;  // with the value that it has
  };

  // `db` and `damage` must outlive it. Before its end, writes must stop waiting for space.
  RocksReclaimer(rocksdb::DB& db, RocksDamage& damage, RocksTableSettings settings, Owner owner);
  ~RocksReclaimer();

  void note(const Batch& batch);  // after it was written
  void tell_room(uint64_t bytes, bool tight);

 private:
  static constexpr size_t kKinds = 256;  // of rows, by the first byte of their keys
  using Kinds = std::bitset<kKinds>;

  bool await_more_removals();
  void work();
  Result<bool> round();
  Kinds take_due_kinds(const std::vector<RocksPart>& parts);
  std::vector<RocksPart> take_wasteful_files(std::vector<RocksPart> parts);
  Result<void> empty_file(const RocksPart& part, Kinds& kinds);
  Result<void> compact(const Kinds& kinds);
  Result<void> flush();

  rocksdb::DB& db_;
  RocksDamage& damage_;
  const RocksTableSettings settings_;
  const Owner owner_;
  const std::unique_ptr<Disk> disk_;
  std::array<std::atomic<uint64_t>, kKinds> dropped_ = {};  // bytes, since the last compaction
  std::atomic<uint64_t> unseen_ = 0;                        // of those, since the last round
  std::atomic<uint64_t> room_ = UINT64_MAX;
  std::atomic<bool> tight_ = false;
  bool knows_dropped_ = false;     // the bytes dropped before the start are unknown
  std::set<std::string> emptied_;  // blob files; none is emptied twice
  uint64_t unflushed_ = 0;         // bytes that were written again
  RocksWorker worker_;             // last: its thread uses all of the above
};

}  // namespace dfs
