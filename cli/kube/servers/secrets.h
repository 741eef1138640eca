// Makes what the Secrets of a release contain. These flows need the log-in of an administrator.
#pragma once

#include "actors/client/client.h"
#include "cli/kube/common/api.h"

namespace dfs::kube {

// The heads log in as this administrator to make new tokens. That ends all tokens of the user, so
// it owns none.
inline constexpr const char* kRenewingUser = "kubernetes-secrets";

// No one learns its random password. It succeeds if the user exists. A token is enough.
Task<Result<void>> add_service_user(Client& client, std::string name);
// Sets the brokers and the keys of the cluster. Without `brokers`, it names those of all heads.
Task<Result<void>> describe_access(Client& client, std::string brokers, SecretData& data);

// These two add what `data` lacks. After a failure, `data` has all that they have made.
// This one makes `root` if it is missing. Both tokens reach only that directory, and have no end.
Task<Result<void>> fill_driver_secret(Client& client, std::string root, std::string brokers,
                                      SecretData& data);
Task<Result<void>> fill_servers_secret(Client& client, std::string brokers, SecretData& data);
// Adds the key `keys`, with the file of `dfsctl cluster save-keys`.
Task<Result<void>> fill_admin_secret(Client& client, SecretData& data);

}  // namespace dfs::kube
