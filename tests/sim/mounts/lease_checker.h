// The invariants of leases (actors/mount/leases.md). The checker keeps its own copy of the tree, as
// the first head applies each entry, and judges by paths where the heads judge by rows.
#pragma once

#include <map>
#include <set>
#include <string>

#include "actors/monitor/rows/tree_leases.h"
#include "actors/mount/heads/heads.h"
#include "tests/sim/findings.h"
#include "tests/sim/process.h"

namespace dfs::sim {

class LeaseChecker {
 public:
  explicit LeaseChecker(Findings& findings) : findings_(findings) {}

  // Exclusion, protection and trust. A head has written this batch.
  void take(const Batch& batch);

  // Null: the mount of this process has ended.
  void watch(Process& process, mount::Heads* heads);
  // Trust and agreement.
  void after_event(Process& process);
  // How often a write lease of this client has ended without its word.
  uint64_t write_leases_lost(const std::string& address) { return lost_[address]; }

  // How many entries have changed what programs see of the inode.
  uint64_t changes_of(Ino ino) { return changes_[ino]; }

  // Progress. The heads have sent this answer; `harms` counts the faults so far.
  void sent(const Envelope& answer, Duration now, uint64_t harms);

 private:
  using Key = std::pair<MountId, Ino>;
  struct Wait {
    Duration since;
    uint64_t harms = 0;
  };
  std::string path_of(Ino ino) const;  // empty if it has no name
  std::set<std::string> changed_paths(const Batch& batch) const;
  void check_protection(const std::set<std::string>& paths, const std::string& client);
  void apply(const Batch& batch, const std::string& client);
  void check_leases();
  void check_trust(mount::Heads& heads);
  void check_agreement(mount::Heads& heads);
  bool has_same_names(Ino directory, const mount::Listing& listing) const;

  Findings& findings_;
  LogIndex index_ = 0;
  std::map<Ino, InodeRow> inodes_;
  std::map<Ino, uint64_t> changes_;
  std::map<std::pair<Ino, std::string>, Ino> entries_;
  std::map<Key, LeaseRow> leases_;
  std::map<MountId, std::string> clients_;  // that opened the sessions
  std::map<std::string, uint64_t> lost_;
  std::map<Process*, mount::Heads*> mounts_;
  std::map<uint64_t, Wait> waits_;  // by request
};

}  // namespace dfs::sim
