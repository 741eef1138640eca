// Decides whether a command may go into the log, and gives it to the core.
#pragma once

#include "actors/replica/log_trimmer.h"
#include "actors/replica/proposals.h"

namespace dfs {

class Proposer {
 public:
  Proposer(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
           TableHealth& health, const ReplicaSpace& space, const LogTrimmer& trimmer,
           Proposals& proposals)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        health_(health),
        space_(space),
        trimmer_(trimmer),
        proposals_(proposals) {}

  // As Replica::propose(). `done` waits in the proposals, unless it is answered at once.
  void propose(Command command, Proposals::Done done);

 private:
  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  TableHealth& health_;
  const ReplicaSpace& space_;
  const LogTrimmer& trimmer_;
  Proposals& proposals_;
};

}  // namespace dfs
