// What one run with everything on is like, as drawn from its seed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "messages/cluster/vault.h"
#include "messages/tasks.h"
#include "tests/sim/options.h"
#include "tests/sim/vault/sim_bucket.h"

namespace dfs::sim::everything {

// Where the heads come back from, after all of them were lost. With `vault`, the nodes were too.
enum class Rescue { archive, backup, vault };

struct VaultScenario {
  AddVault settings;
  BucketFaults faults;
  BucketHabits habits;
  Duration check_period = {};
};

struct Scenario {
  Options options;             // of the cluster and the nemesis
  std::vector<SetPool> pools;  // besides the default pool
  bool late_pool = false;      // the operator makes the last of them only while the users work
  bool nearly_full = false;    // small files take most of the space
  uint64_t quota_bytes = 0;    // of each limited directory; 0: there are no quotas
  bool move_orders = false;
  bool move_rules = false;
  bool transitions = false;
  bool formats = false;  // pools compress, the operator switches that, and some content shrinks
  bool loses_moved_copy = false;  // a disk fails just when a move has written to it
  std::vector<Rescue> rescues;    // one for each loss of all heads
  Duration work = {};             // of the users, before the first loss and after each
  std::optional<VaultScenario> vault;

  std::string describe() const;
};

Scenario draw_scenario(uint64_t seed);
// The same cluster with a vault, and mostly with a fire.
Scenario draw_vault_scenario(uint64_t seed);

}  // namespace dfs::sim::everything
