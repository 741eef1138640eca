// Linearizable reads on the leader (README.md, "Reads").
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "actors/replica/applied_state.h"

namespace dfs {

class LeaderReads {
 public:
  using Go = std::function<void(Result<void>)>;

  LeaderReads(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied)
      : tools_(tools), seat_(seat), applied_(applied) {}

  void read(Go go);  // as Replica::read()
  // Lets the reads go that a majority has confirmed, if their entry is applied.
  void answer();
  // The caller answers them.
  std::vector<Go> take_all();

  size_t waiting() const { return asked_.size() + confirmed_.size(); }
  static Error many_reads();

 private:
  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  std::map<uint64_t, Go> asked_;           // a majority is asked
  std::multimap<LogIndex, Go> confirmed_;  // they wait for the entry to be applied
};

}  // namespace dfs
