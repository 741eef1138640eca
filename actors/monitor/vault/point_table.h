// The table of one point. The leader loads it from the bucket alone, into a temporary directory.
#pragma once

#include "actors/archive/pool.h"
#include "actors/archive/scratch_replay.h"
#include "actors/monitor/vault/connection.h"

namespace dfs {

class PointTable {
 public:
  PointTable(const Leadership& head, Disk& disk) : head_(head), disk_(disk) {}

  // Once. `not_found` or `corrupt`: a key is bad. `conflict`: the entries give another table.
  // `no_space`: the head lacks room.
  Task<Result<vault::Point>> load(OpenVault open, VaultPoint name);

  // Runs `work(table)` on the pool. It returns a Result, and must own what it uses. One call at a
  // time.
  template <class Work>
  auto read(Work work) const {
    return archive::on_pool(head_.bus, [replay = scratch_->replay(), work = std::move(work)] {
      return work(replay->table());
    });
  }

 private:
  const Leadership& head_;
  Disk& disk_;
  std::unique_ptr<archive::ScratchReplay> scratch_;
};

}  // namespace dfs
