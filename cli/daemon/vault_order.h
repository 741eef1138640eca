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
  std::string at = {};  // as it was typed
  DFS_FIELDS(kit, until_ms, rehearses, at)
};

struct FromVaultOptions {
  bool is_given() const { return !kit.empty() || !order.empty(); }
  bool rehearses() const { return order.empty() ? rehearse : order.front().rehearses; }

  std::string kit = {};
  std::string passphrase_file = {};
  std::string at = {};
  bool rehearse = false;
  std::string key_file = {};  // these five replace what the kit says
  std::string address = {};
  std::string endpoint = {};
  std::string region = {};
  std::string ca_file = {};
  std::vector<VaultOrder> order = {};  // at most one, which dfsd setup has left
};

}  // namespace dfs::cli
