// Asks each head and each storage node what it sees from its machine.
#pragma once

#include <vector>

#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster.h"
#include "messages/cluster/examination.h"

namespace dfs {

// `own` examines this head. A machine that does not answer within some seconds has a `failure` in
// the result.
Task<Examination> examine_machines(Bus& bus, Calls& calls, Examiner own, std::vector<Member> heads,
                                   std::vector<NodeView> nodes);

}  // namespace dfs
