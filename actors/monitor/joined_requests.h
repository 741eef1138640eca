// The leader prepares each of several joined changes as it would prepare the single request.
#pragma once

#include "actors/monitor/commit_requests.h"
#include "messages/doors/joined.h"

namespace dfs {

class JoinedRequests {
 public:
  JoinedRequests(const Leadership& head, CommitRequests& commits)
      : head_(head), commits_(commits) {}

  void on(const Envelope& envelope, const JoinChanges& request);

 private:
  const Leadership& head_;
  CommitRequests& commits_;
};

}  // namespace dfs
