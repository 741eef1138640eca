// Invites machines into the cluster.
#pragma once

#include "actors/client/client.h"
#include "messages/agents.h"
#include "messages/crypto/invitation.h"

namespace dfs {

struct InviteOptions {
  uint32_t uses = 1;  // machines that may join with it
  Duration lasts = std::chrono::hours(1);
  bool allows_head = true;  // such a machine may get the keys of the heads
  bool endless = false;     // in place of `lasts`; RemoveJoinToken ends it
};

struct MadeInvitation {
  Invitation invitation;
  int64_t expires_ms = 0;
};

// For an administrator. Errors: those of AddJoinToken; `invalid`, the cluster has no keys or a head
// is too old.
Task<Result<MadeInvitation>> invite_machines(Client& client, InviteOptions options);

}  // namespace dfs
