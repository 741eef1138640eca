// The conversation "kit": what the heads know of the file that opens their vault
// (actors/monitor/vault.md).
//
//   administrator → monitor:  ConfirmKit → VaultChanged;  GetVaultPlace → VaultPlaceReply
#pragma once

#include "messages/cluster/vault.h"
#include "messages/sealing_keys.h"

namespace dfs {

inline constexpr size_t kKitDigestBytesMax = 64;

// Tells kits apart, and has no secret. messages/crypto/kit_digest.h makes it.
struct KitDigest {
  std::vector<std::string> sealing_keys = {};  // the digest of each one
  std::string access = {};                     // that of the place, and the key for the bucket
  const char* invalid() const {
    const auto is_long = [](const std::string& each) { return each.size() > kKitDigestBytesMax; };
    if (is_long(access) || std::ranges::any_of(sealing_keys, is_long)) return "a digest is long";
    return sealing_keys.size() > kSealingKeysMax ? "there are more than 64 keys" : nullptr;
  }
  DFS_FIELDS(sealing_keys, access)
};

// Says that this kit is saved. The health tells when it no longer opens new points. `invalid`: it
// does not open them now. `not_found`: there is no vault.
struct ConfirmKit {
  KitDigest kit = {};
  bool precedes_add = false;  // an AddVault with its place and key follows
  using Reply = VaultChanged;
  const char* invalid() const { return kit.invalid(); }
  DFS_NUMBERED_MESSAGE(ConfirmKit, 559, kit, precedes_add)
};

// The place that the last AddVault has named.
struct VaultPlaceReply {
  VaultPlace place = {};
  const char* invalid() const { return place.invalid(); }
  DFS_NUMBERED_MESSAGE(VaultPlaceReply, 567, place)
};
// Asks how the heads reach the bucket of their vault. `not_found`: there is no vault.
struct GetVaultPlace {
  using Reply = VaultPlaceReply;
  DFS_NUMBERED_MESSAGE(GetVaultPlace, 563)
};

// The id of the finding for a VaultStatus::doubt that is only about the kit.
inline constexpr const char* kKitOutdated = "kit-outdated";

}  // namespace dfs
