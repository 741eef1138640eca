// What a head needs for a vault. The table has the settings of the vault itself.
#pragma once

#include <string>

#include "actors/vault/bucket.h"
#include "broker/bus.h"
#include "messages/sealing_keys.h"

namespace dfs::vault {

// Requests to the bucket that are under way. The pool of the head needs a thread for each.
inline constexpr size_t kRequestsMax = 12;

struct Settings {
  OpenBucket open = {};
  SealingKeys secret = {};   // sealing.key; empty: the cluster can have no vault
  std::string release = {};  // of this program
  Duration check_period = std::chrono::hours(24);
  // Objects that no node gives hold the next point up for so long. Then it goes without them.
  Duration unreadable_patience = std::chrono::minutes(10);
};

}  // namespace dfs::vault
