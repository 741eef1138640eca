// All heads are lost, and the administrator restores them as operate/disaster.md says.
#pragma once

#include <set>

#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

class Disaster {
 public:
  Disaster(Stage& stage, Random random) : stage_(stage), random_(random) {}

  // With `backup`, the archive is lost too, and no id is needed. The users are gone already.
  void strike(const std::string& cluster_id, const std::string& backup);
  // It returns whether the run may go on. The ledger then has what is still promised.
  bool restore();
  // Removes what has come back without its bytes, because jobs would wait for that for ever.
  Done clear_rubble();

 private:
  void lose_archive(Process& node);
  Done delete_unpromised_snapshots();
  Done delete_unpromised_versions();

  Stage& stage_;
  Random random_;
  bool from_backup_ = false;
  std::set<std::string> missing_;  // the paths that the restore has named
};

// All versions and delete markers of a bucket.
Task<Result<std::vector<KeyName>>> list_versions(Client& client, std::string bucket);

}  // namespace dfs::sim::everything
