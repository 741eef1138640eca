// Makes what the Secrets of a release contain. These flows need the log-in of an administrator.
// Each call makes new tokens.
#pragma once

#include "actors/client/client.h"
#include "cli/kube/common/api.h"

namespace dfs::kube {

// It owns the tokens, so no person's new password ends them.
inline constexpr const char* kServiceUser = "kubernetes";

// Makes `root` if it is missing. Both tokens reach only that directory, and have no end. Without
// `brokers`, the Secret names those of all heads.
Task<Result<SecretData>> make_driver_secret(Client& client, std::string root, std::string brokers);
Task<Result<SecretData>> make_servers_secret(Client& client, std::string brokers);
// Adds the key `keys`, with the file of `dfsctl cluster save-keys`.
Task<Result<SecretData>> make_admin_secret(Client& client, SecretData known);

}  // namespace dfs::kube
