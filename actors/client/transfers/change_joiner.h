// Joins the changes that wait at the same time into one request to the heads
// (messages/doors/joined.h). Each change still gets its own answer.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/calls.h"
#include "broker/task.h"
#include "messages/doors/joined.h"

namespace dfs {

class ChangeJoiner {
 public:
  // A change waits only while so many requests are under way, ...
  static constexpr size_t kUnderWayMax = 2;
  // ... and a request counts only so long. It may wait for the lease of a mount, for example.
  static constexpr Duration kWaitMax = std::chrono::milliseconds(10);
  // After heads have said that they cannot join changes.
  static constexpr Duration kAskAgain = std::chrono::minutes(1);

  ChangeJoiner(Bus& bus, Calls& calls, bool joins) : bus_(bus), calls_(calls), joins_(joins) {}
  ~ChangeJoiner();
  ChangeJoiner(const ChangeJoiner&) = delete;
  ChangeJoiner& operator=(const ChangeJoiner&) = delete;

  // Like Calls::ask(). `path` is the joinable_path() of the request, or empty.
  Task<Result<Envelope>> ask(Envelope request, std::string path, CallOptions options);

 private:
  // Nothing: the heads have not applied the change.
  using Joined = std::optional<Result<Envelope>>;
  struct Waiting {
    JoinChanges request = {};
    std::vector<Completion<Joined>::Fire> answers = {};
    std::set<std::string> paths = {};
    size_t bytes = 0;
    Duration deadline = Duration::zero();
  };

  Task<Result<Envelope>> ask_joined(Envelope request, std::string path, CallOptions options);
  Waiting& waiting_with(const Envelope& request);
  bool may_wait(const Envelope& request, const std::string& path);
  Task<Result<Envelope>> ask_in_turn(Envelope request, CallOptions options);
  uint64_t begin_turn();
  void end_turn(uint64_t turn);
  void send_waiting(Waiting& queue);
  Task<void> send(Waiting waiting);

  Bus& bus_;
  Calls& calls_;
  const bool joins_;  // else each request goes alone
  Waiting puts_;
  Waiting removals_;                        // apart, because heads with a full disk take only these
  std::map<uint64_t, Bus::TimerId> turns_;  // of the requests that count as under way
  uint64_t last_turn_ = 0;
  std::optional<Instant> refused_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
