// The other client. It builds the tree that is mounted, with all kinds of rules. Later it fills
// quotas and pools, changes rules, and replaces the token of the mount.
#pragma once

#include "tests/sim/everything/stage.h"

namespace dfs::sim::foresight {

using everything::Done;
using everything::Stage;

inline constexpr const char* kVolume = "/top/volume";  // that is mounted
inline constexpr const char* kSealedName = "sealed";   // the landlord replaces such files
inline constexpr uint32_t kLocalUsers[] = {0, 1000, 1001};

class Landlord {
 public:
  Landlord(Stage& stage, Client& mount, Random random)
      : stage_(stage), mount_(mount), random_(random) {}

  Done build();
  Done act();
  ForOthers others() const { return others_; }

 private:
  Client& client() { return stage_.client(); }
  Done make_area(std::string path);
  Done furnish(std::string area);
  Done limit(std::string directory);
  Done put_with_customer_key(std::string directory);
  Done link_across_areas();
  Done replace_token();
  Done fill_quota();
  Done fill_pool();
  Done free_space();
  Done change_rules();

  Stage& stage_;
  Client& mount_;
  Random random_;
  ForOthers others_ = ForOthers::none;
  uint64_t session_ = 0;  // of the mount's token
  std::vector<std::string> areas_;
  std::vector<std::string> limited_;  // directories with a quota
  std::vector<std::string> files_;
  std::vector<std::string> fillers_;
  uint64_t names_ = 0;
};

}  // namespace dfs::sim::foresight
