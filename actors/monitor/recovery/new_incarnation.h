// Makes a restored table and its directory those of the only head of a new incarnation.
#pragma once

#include "actors/replica/replay.h"

namespace dfs {

struct NewIncarnation {
  uint64_t number = 0;
  uint64_t restored = 0;  // the incarnation of the table
  std::string cluster;
  Member head;  // it gets the next free number
  NodeId last_node = 0;
  uint64_t salt = 0;  // for the log
};

// Durable on return. After a crash, the restore must be repeated. It blocks.
Result<Identity> begin_incarnation(NewIncarnation next, Replay& replay, Disk& disk,
                                   const ReplicaSettings& settings);

}  // namespace dfs
