// Joins the changes that wait at the same time into one request to the heads
// (messages/doors/joined.h). Each change still gets its own answer.
#pragma once

#include <functional>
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
  // A request with so many bytes may become a pack. Fewer and larger packs cost less, so puts wait
  // even for one such request, and longer.
  static constexpr size_t kLargeBytes = 48 * 1024;
  static constexpr Duration kLargeWaitMax = std::chrono::milliseconds(100);
  // Its writers often come back at once. So the next one waits for them, in steps that each bring a
  // put.
  static constexpr Duration kGatherStep = std::chrono::milliseconds(1);
  static constexpr int kGatherStepsMax = 8;
  // After heads have said that they cannot join changes.
  static constexpr Duration kAskAgain = std::chrono::minutes(1);

  // May move the content of the changes into a pack (joined_packs.h).
  using Pack = std::function<Task<JoinChanges>(JoinChanges)>;

  ChangeJoiner(Bus& bus, Calls& calls, bool joins, Pack pack = {})
      : bus_(bus), calls_(calls), joins_(joins), pack_(std::move(pack)) {}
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
  uint64_t begin_turn(bool is_large);
  void end_turn(uint64_t turn);
  void send_waiting(Waiting& queue);
  Task<void> send(Waiting waiting);
  void answer_each(Waiting& waiting, const Result<Envelope>& answer);
  Task<void> gather_puts();

  Bus& bus_;
  Calls& calls_;
  const bool joins_;  // else each request goes alone
  const Pack pack_;
  Waiting puts_;
  Waiting removals_;                        // apart, because heads with a full disk take only these
  std::map<uint64_t, Bus::TimerId> turns_;  // of the requests that count as under way
  std::set<uint64_t> large_turns_;          // among those
  uint64_t last_turn_ = 0;
  size_t expected_puts_ = 0;  // while the writers of a large request come back
  std::optional<Instant> refused_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
