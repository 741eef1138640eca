// The kit of a simulated operator, who keeps it up to date.
#pragma once

#include "actors/client/ask.h"
#include "messages/crypto/kit_digest.h"

namespace dfs::sim {

// Shows the heads a kit with these sealing keys, if they have a vault. An operator does so before a
// change of the key, and after a restore of the heads from an earlier time.
inline Task<Result<void>> show_kit(Client& client, SealingKeys keys) {
  const Result<VaultPlaceReply> vault = DFS_AWAIT(ask_monitor(client, GetVaultPlace()));
  if (vault.code() == Code::not_found) co_return Result<void>();
  DFS_CO_CHECK(vault);
  const ConfirmKit request{digest_of_kit(vault->place, {"owner", {"secret"}}, keys)};
  DFS_AWAIT_OK(ask_monitor(client, request));
  co_return Result<void>();
}

}  // namespace dfs::sim
