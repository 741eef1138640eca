// The flags of `dfsd server --from-vault`.
#pragma once

#include <string>
#include <vector>

#include "actors/client/recovery/vault_kit.h"

namespace dfs::cli {

// What the flags come to, without the files that they name.
struct VaultOrder {
  VaultKit kit = {};
  int64_t until_ms = INT64_MAX;
  bool rehearses = false;
  std::string at = {};  // FromVaultOptions::choice()
  uint64_t timeline = 0;
  std::string kit_access = {};  // as in KitDigest, before the flags have changed `kit`
  DFS_FIELDS(kit, until_ms, rehearses, at, timeline, kit_access)
};

struct FromVaultOptions {
  bool is_given() const { return !kit.empty() || !order.empty(); }
  bool rehearses() const { return order.empty() ? rehearse : order.front().rehearses; }
  // Another text means another point.
  std::string choice() const {
    return !order.empty() ? order.front().at : timeline.empty() ? at : at + " of " + timeline;
  }

  std::string kit = {};
  std::string passphrase_file = {};
  std::string at = {};
  std::string timeline = {};
  bool rehearse = false;
  std::string key_file = {};  // these six replace what the kit says
  std::string address = {};
  std::string endpoint = {};
  std::string region = {};
  std::string ca_file = {};
  std::string proxy = {};
  std::vector<VaultOrder> order = {};  // at most one, which dfsd setup has left
};

}  // namespace dfs::cli
