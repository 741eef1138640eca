// All content rots, and nobody knows. A restore that says "done" must still give each file back.
#pragma once

#include "messages/cluster/vault_restore.h"
#include "tests/sim/everything/vault_drill.h"

namespace dfs::sim::everything {

// Flips a bit in each page of each block. No checker of blocks may run.
void rot_all_blocks(Cluster& cluster, int bit = 0);

enum class RestoreWay { elsewhere, overwrite, missing, after_removal };

// Each step returns whether the run may go on.
class RestoreOrdeal {
 public:
  RestoreOrdeal(Stage& stage, VaultDrill& drill) : stage_(stage), drill_(drill) {}

  bool run();  // all steps, as the seed has them

  // A tree and a bucket get into a point. The vault then rests, and so does the healing.
  bool save_folders(const std::vector<std::string>& pools);
  bool remove_folders();
  // It reads all files and versions afterwards.
  bool restore_folders(RestoreWay way);

  uint64_t fetched_bytes = 0;  // by the last of these

 private:
  struct Folder {
    std::string path;
    std::string picture = {};
  };

  Done take_pictures();
  Done compress_all();
  Done restore(const Folder& folder, RestoreWay way);

  Stage& stage_;
  VaultDrill& drill_;
  std::vector<Folder> folders_ = {{"/rotting"}, {"/s3/rotting"}};
};

}  // namespace dfs::sim::everything
