// The vault of a stage, and the fire that it is for. The steps follow operate/backup.md. Each one
// returns whether the run may go on.
#pragma once

#include "tests/sim/everything/stage.h"
#include "tests/sim/vault/vault_watch.h"

namespace dfs::sim::everything {

class VaultDrill {
 public:
  // Before the heads start. The bucket outlives the stage.
  VaultDrill(Stage& stage, SimBucket& bucket, Duration check_period);

  // Gives the cluster its vault, and watches the bucket from now on.
  bool add(AddVault request);
  // Waits for a point that has all changes so far. More than 3 min are a fault.
  bool await_point();
  bool await_status(const std::string& what, const std::function<bool(const ClusterStatus&)>& has);
  Result<VaultStatus> status();
  Result<VaultCheck> check(CheckVault request = {});

  // So many nodes start again without their segments.
  void lose_blocks(size_t nodes);
  // All heads and nodes end, and lose their disks.
  void set_fire();
  // Makes the first head that of a restored cluster, and starts it with so many nodes. Returns
  // the time of the point.
  Result<int64_t> restore(const std::string& cluster, size_t nodes, int64_t until_ms = INT64_MAX,
                          bool rehearses = false);
  void start_all_machines();
  // Waits until the nodes have all content, in pools of the former shapes.
  bool await_home();

  const std::string& cluster() const { return cluster_; }
  std::optional<VaultWatch> watch;

 private:
  Stage& stage_;
  SimBucket& bucket_;
  std::string cluster_;
};

}  // namespace dfs::sim::everything
