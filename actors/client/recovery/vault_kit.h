// The kit is the one file that a restore from the vault needs. It is text, so a password manager
// or paper can keep it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/client/client.h"
#include "messages/cluster/vault.h"
#include "messages/crypto/kit_digest.h"
#include "messages/crypto/password.h"
#include "messages/sealing_keys.h"

namespace dfs {

inline constexpr size_t kPassphraseBytesMin = 8;

// The points have the other keys of the cluster. So the kit stays valid when those change.
struct VaultKit {
  VaultPlace place = {};
  VaultKey key = {};
  std::string cluster = {};
  Blob sealing_secret = {};
  std::vector<Blob> sealing_ring = {};
  SealingKeys sealing_keys() const { return {sealing_secret.bytes, sealing_ring}; }
  void set_sealing_keys(const SealingKeys& keys) {
    sealing_secret.bytes = keys.present();
    sealing_ring = keys.ring();
  }
  KitDigest digest() const { return digest_of_kit(place, key, sealing_keys()); }
  DFS_FIELDS(place, key, cluster, sealing_secret, sealing_ring)
};

// These two take long and much memory, on purpose. `invalid`: the passphrase is too short.
Result<std::string> kit_text(const VaultKit& kit, std::string_view passphrase,
                             const PasswordCost& cost = {});
// `invalid`: it is no kit. `corrupt`: it has changed. `denied`: the passphrase is wrong.
Result<VaultKit> open_kit(std::string_view text, std::string_view passphrase);
// Whether the text is a kit for the same vault. It needs no passphrase.
bool is_kit_like(std::string_view text, const VaultKit& kit);
// `kit` is about to replace that text. A cluster from the past lacks the sealing keys of its
// future, so this adds those of the text, if the passphrase opens it. It takes as long as
// open_kit().
void keep_sealing_keys(VaultKit& kit, std::string_view text, std::string_view passphrase);

// Reads the two lines of an AWS profile, or Amazon's CSV file. `invalid` unless it has one key.
Result<VaultKey> parse_vault_key(std::string_view text);

// For a region, authorities or a proxy that the vault shall no longer have.
inline constexpr const char* kNoVaultOption = "none";

// Has the leader try the bucket, and returns the kit for it. The cluster does not change. What the
// place of `trial` leaves empty stays as the cluster has it. `risks` gets what the bucket does not
// protect against.
Task<Result<VaultKit>> try_vault(Client& client, AddVault trial,
                                 std::vector<std::string>* risks = nullptr);
// Gives the cluster the vault of a saved kit, with the times and the `dry_run` of `wanted`. Without
// `history`, that stays as it is. `invalid`: the kit is that of another cluster, or older than the
// sealing key. The heads learn of the kit first, so after a failure their health tells if they lack
// its place or key.
Task<Result<void>> add_vault(Client& client, VaultKit kit, AddVault wanted,
                             std::optional<bool> history);
// Tells the heads that this kit is saved, before a change that needs it. Errors as for ConfirmKit.
Task<Result<void>> announce_kit(Client& client, ConfirmKit request);

}  // namespace dfs
