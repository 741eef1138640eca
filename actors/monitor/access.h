// Who may ask the monitor for what, where the cluster demands authentication.
#pragma once

#include <cstdint>

#include "messages/cluster/requester.h"
#include "messages/result.h"

namespace dfs {

enum class Access : uint8_t {
  everybody,          // it tells nothing of the cluster, or shows what lets it in
  users,              // whoever has a ticket; what of it they may is decided by the path
  admins,             // it tells of the cluster's inside or changes it
  cluster,            // storage nodes, heads and agents among themselves
  cluster_or_admins,  // they, and administrators who look at the same
  nodes,              // storage nodes alone
  heads,              // heads alone
  heads_or_admins,
  heads_or_users,   // the leader uploads packs
  admins_anywhere,  // also with a ticket for one directory; the handler checks the path
};

// `denied`, cause `reason` "role" or "ticket". A ticket for reading alone is good only for a
// question.
Result<void> check_administrator(const Requester& who, bool is_question);

}  // namespace dfs
