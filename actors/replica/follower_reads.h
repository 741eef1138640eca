// Linearizable reads on a follower (README.md, "Reads").
//
// The follower answers from exactly the state that the leader had when it got the question. A later
// state would be wrong too: the leader may not have applied it yet, and its next answer would take
// back what the follower has shown.
#pragma once

#include <vector>

#include "actors/replica/leader_reads.h"
#include "actors/replica/table_health.h"

namespace dfs {

class FollowerReads {
 public:
  using Go = LeaderReads::Go;

  FollowerReads(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
                const Installation& installation, const TableHealth& health,
                LeaderReads& leader_reads)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        health_(health),
        leader_reads_(leader_reads) {}

  void read_anywhere(Go go);  // as in replica.h
  void on(const AskReadIndex& question);
  void on(const ReadIndex& answer);
  // Call it after each applied entry, so that the table does not pass the index unnoticed.
  void answer_reads();
  void refuse_all(const Error& error);
  size_t waiting() const { return asked_.size() + next_.size(); }

 private:
  void ask_read_index();
  std::vector<Go> end_question();

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  const Installation& installation_;
  const TableHealth& health_;
  LeaderReads& leader_reads_;
  std::vector<Go> asked_;  // the question to the leader is for these
  std::vector<Go> next_;   // these arrived after it was sent
  uint64_t question_ = 0;
  LogIndex index_ = 0;  // the answer; 0: none yet
  uint64_t hash_ = 0;   // of the leader's table at that entry; 0: not told
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs
