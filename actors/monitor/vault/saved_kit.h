// Whether the kit that the operator has saved opens the points of this cluster (../vault.md).
#pragma once

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/cluster/vault_kit.h"

namespace dfs {

// The kit that was confirmed last, or that has restored the cluster.
struct KitRow {
  static constexpr bool kVersioned = false;
  KitDigest kit = {};
  DFS_FIELDS(kit)
};

namespace keys {
inline constexpr const char* kVaultKit = "saved-kit";
}  // namespace keys

// A checked ConfirmKit.
struct NoteKit {
  KitDigest kit = {};
  DFS_NUMBERED_MESSAGE(NoteKit, 959, kit)
};

Result<VaultChanged> note_kit(VersionedRows& rows, const NoteKit& command);

// `secret` has the sealing keys of this head. The errors are those of ConfirmKit.
Result<void> check_kit(Rows& rows, const SealingKeys& secret, const ConfirmKit& request);
// As VaultStatus::doubt, for a cluster that writes its vault.
Result<std::string> doubt_about_kit(Rows& rows, const SealingKeys& secret);

}  // namespace dfs
