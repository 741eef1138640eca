// How old the table of this member may be (README.md, "Reads").
#pragma once

#include <optional>

#include "actors/replica/table_health.h"

namespace dfs {

class StalenessWatch {
 public:
  // Each change that was acknowledged before `at` is in the log up to `commit`, or before the first
  // entry of `term`. A new leader may not know the last commit of its predecessor.
  struct Promise {
    LogIndex commit = 0;
    uint64_t term = 0;
    raft::Time at{};
  };

  StalenessWatch(const ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
                 const Installation& installation, const TableHealth& health)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        health_(health) {}

  // Ask before the core gets the message, and call await() after that.
  std::optional<Promise> promise_in(const raft::Message& message) const;
  void await(const Promise& promise);
  // The member is up to date as of the moment when the leader sent a commit that is applied by now.
  void notice_contact();
  void forget_promise() { awaited_.reset(); }
  void forget_all();

  std::optional<Duration> staleness() const;  // as in replica.h

 private:
  const ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  const Installation& installation_;
  const TableHealth& health_;
  std::optional<raft::Time> fresh_at_;  // then this member was surely up to date
  std::optional<Promise> awaited_;      // its entry is not applied yet
};

}  // namespace dfs
