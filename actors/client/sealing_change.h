// Replaces the sealing key of a cluster (../monitor/sealing.md).
#pragma once

#include "actors/client/client.h"
#include "messages/cluster/servers.h"
#include "messages/sealing_keys.h"

namespace dfs {

// Checks that each head could store a key, and returns the keys of the cluster with `secret` as the
// present sealing key. They include `earlier`, the keys of an interrupted try. The cluster does not
// change. Save the result before change_sealing_key(), because no older copy opens new data.
Task<Result<SavedKeys>> plan_sealing_change(Client& client, std::string secret,
                                            SealingKeys earlier);
// Returns when each head seals with the present one of `keys`. After an error they may use it too.
Task<Result<void>> change_sealing_key(Client& client, SealingKeys keys);

}  // namespace dfs
