// Makes an empty directory that of the only head of a cluster, from a point in its vault
// (../vault.md). The head does not run yet, so this blocks.
#pragma once

#include <string>

#include "actors/archive/checker.h"
#include "actors/vault/points.h"
#include "messages/sealing_keys.h"

namespace dfs {

struct VaultRestore {
  VaultPlace place;
  VaultKey key;
  std::string cluster;
  SealingKeys secret;  // sealing.key
  bool rehearses = false;
  Member head;  // it gets the next free number
  int64_t now_ms = 0;
  RandomBytes random;
  archive::Machinery machinery;
  std::string kit_access = {};  // as in KitDigest; empty: the kit has `place` and `key`
};

// `reader` has found the point in `store`. Unless it rehearses, the new cluster writes the vault
// from now on, or as soon as it gets a key that may.
// Durable on return. After a crash or an error, it can run again.
Result<Identity> restore_from_vault(const VaultRestore& order, vault::Store& store,
                                    vault::PointReader& reader, const vault::FoundPoint& found,
                                    Disk& disk, Table& table);

}  // namespace dfs
