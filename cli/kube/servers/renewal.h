// Replaces the tokens, keys and invitations of a release that are missing or have ended. All others
// stay, because running mounts and gateways use them.
#pragma once

#include "actors/client/client.h"
#include "cli/kube/common/api.h"

namespace dfs::kube {

struct ReleaseSecrets {
  SecretData driver;
  SecretData servers;
  SecretData admin;
  bool wants_admin = false;  // an empty `admin` shall get the keys of the heads
};

// The client needs the key of the heads, and no ticket. The cluster does not change if all is
// valid. After a failure, `secrets` has all that was made.
Task<Result<void>> renew_secrets(Client& client, std::string root, std::string brokers,
                                 ReleaseSecrets& secrets);

}  // namespace dfs::kube
