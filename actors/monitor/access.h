// Who may ask the monitor for what, where the cluster demands authentication.
#pragma once

#include <cstdint>

#include "messages/cluster/requester.h"
#include "messages/result.h"
#include "messages/types.h"

namespace dfs {

enum class Access : uint8_t {
  everybody,          // it tells nothing of the cluster, or shows what lets it in
  users,              // whoever has a ticket; what of it they may is decided by the path
  admins,             // it tells of the cluster's inside or changes it
  cluster,            // storage nodes, heads and agents among themselves
  cluster_or_admins,  // they, and administrators who look at the same
  nodes,              // storage nodes alone
  heads_or_admins,
};

enum class AnsweredBy : uint8_t { leader, any_head };  // each in its own way

// What the monitor knows of a request by its type (operation_table.h).
struct RequestRule {
  Type type = Type::None;
  Access access = Access::admins;
  bool question = false;  // it changes nothing; a ticket for reading alone is good for no other
  AnsweredBy answered_by = AnsweredBy::leader;
  bool while_rebuilding = false;  // served in a cluster that lost its heads
};
// nullptr: the monitor does not serve it.
const RequestRule* rule_of(Type type);

// `denied`, cause `reason` "role" or "ticket".
Result<void> check_administrator(const Requester& who, Type type);

}  // namespace dfs
