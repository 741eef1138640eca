// Reads the archive straight from the disks of the nodes, and compares it with what the heads have
// applied. These are the first three invariants of actors/archive/README.md.
#pragma once

#include <map>
#include <optional>

#include "actors/replica/replica_rows.h"
#include "tests/sim/copies_checker.h"

namespace dfs::sim {

class ArchiveChecker {
 public:
  // After `copies`, whose watch on the tables it extends.
  ArchiveChecker(World& world, Cluster& cluster, const CopiesChecker& copies, Findings& findings);

  // `healthy`: nothing has failed for a while, so the archive must be young.
  void look(bool healthy);
  LogIndex archived() const { return archived_; }  // at the last look; 0: there was no base
  LogIndex applied() const { return history_.empty() ? 0 : history_.rbegin()->first; }
  uint64_t looks() const { return looks_; }

 private:
  struct Applied {
    uint64_t hash = 0;
    Duration at{};  // when the first head applied the entry
  };
  struct Loaded {
    std::shared_ptr<MemTable> table;
    AppliedRow state;
  };

  void take(const Batch& batch);
  Result<std::optional<Loaded>> load(Process& node);
  void check_blocks(Table& table);

  World& world_;
  Cluster& cluster_;
  const CopiesChecker& copies_;
  Findings& findings_;
  std::map<LogIndex, Applied> history_;
  LogIndex archived_ = 0;
  uint64_t looks_ = 0;
};

}  // namespace dfs::sim
