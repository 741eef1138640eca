// Reads all files of a RocksDB from the disk, slowly and again and again, and notes what has
// rotted. The first pass begins at once, because a file can rot while the head is stopped.
#pragma once

#include <memory>

#include "actors/table/rocks_damage.h"
#include "actors/table/rocks_parts.h"
#include "actors/table/rocks_table.h"
#include "actors/table/rocks_worker.h"

namespace dfs {

class RocksScrubber {
 public:
  // `db` and `damage` must outlive it.
  RocksScrubber(rocksdb::DB& db, RocksDamage& damage, RocksTableSettings settings);

  void hurry() { worker_.wake(); }  // the next pass does not wait for its time

 private:
  void pass();
  Result<void> check_file(const RocksPart& part);
  void check_rows();
  bool is_in_use(const RocksPart& part) const;
  bool pace(uint64_t bytes);

  rocksdb::DB& db_;
  RocksDamage& damage_;
  const RocksTableSettings settings_;
  const std::unique_ptr<Disk> disk_;
  RocksWorker worker_;  // last: its thread uses all of the above
};

}  // namespace dfs
