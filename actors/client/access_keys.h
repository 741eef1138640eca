// Makes access keys for S3.
#pragma once

#include "actors/client/client.h"
#include "messages/doors/access_keys.h"

namespace dfs {

// Heads of an earlier version would ignore the policy. With those it makes no key: `unsupported`.
Task<Result<AccessKeyReply>> add_access_key(Client& client, AddAccessKey request);

}  // namespace dfs
