// Makes a restored table and its directory those of the only head of a new incarnation.
#pragma once

#include <functional>

#include "actors/replica/replay.h"

namespace dfs {

// Applies a command as the next entry. The refusal of its operation is an error.
struct Impose {
  template <Message M>
  Result<void> operator()(const M& command) const {
    ++entry.index;
    entry.type = M::kType;
    entry.body = encode(command);
    return replay.impose(entry);
  }
  Replay& replay;
  LogEntry& entry;
};

struct NewIncarnation {
  uint64_t number = 0;
  uint64_t restored = 0;  // the incarnation of the table
  std::string cluster;
  Member head;  // it gets the next free number
  NodeId last_node = 0;
  uint64_t salt = 0;  // for the log
  // Applies further entries, after those that begin the incarnation.
  std::function<Result<void>(const Impose&)> go_on = {};
};

// Durable on return. After a crash, the restore must be repeated. It blocks.
Result<Identity> begin_incarnation(NewIncarnation next, Replay& replay, Disk& disk,
                                   const ReplicaSettings& settings);

}  // namespace dfs
