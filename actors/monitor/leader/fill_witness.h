// A fill proves that a node has what its sources showed. A source that loses blocks shows too few
// at once, but the heads call it complete until its next heartbeat. So after the fill the leader
// asks a source whether it has lost anything.
#pragma once

#include <vector>

#include "actors/monitor/cluster/members.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/repair.h"

namespace dfs {

// A complete source, as the heads knew it when the fill began.
struct FillWitness {
  FillSource source;
  GroupId group = 0;    // of its slot
  uint64_t boot = 0;    // 0: the leader had no heartbeat
  uint64_t losses = 0;  // of that boot, in the log
};

std::vector<FillWitness> witnesses_among(const std::vector<FillSource>& sources, GroupId band,
                                         Table& table, const Members& members);

// Whether one of them answers that it has neither started again nor lost more.
Task<bool> is_any_unharmed(Calls& calls, std::vector<FillWitness> witnesses);

}  // namespace dfs
