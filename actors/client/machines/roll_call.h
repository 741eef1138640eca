// The status of a cluster, also while its heads have no majority.
#pragma once

#include <vector>

#include "actors/client/client.h"

namespace dfs {

inline constexpr Duration kLeaderAnswersWithin = std::chrono::seconds(3);  // an election is shorter

struct StatusAnswer {
  ClusterStatus status;
  bool led = true;                     // the leader has answered; else the rest is set
  std::vector<HeadList> answers = {};  // of the heads that answer
  Error failure = {};                  // of the question to the leader
};

// Asks the leader. If none answers within `deadline`, it asks any head, and then each machine. Then
// the health is "unavailable", and the only finding says what to do. It fails if no head answers.
Task<Result<StatusAnswer>> status_in_any_case(Client& client,
                                              Duration deadline = kLeaderAnswersWithin);

// Its second half, for a caller who has asked the leader and got `failure`.
Task<Result<StatusAnswer>> status_without_leader(Client& client, Error failure, Duration deadline);

}  // namespace dfs
