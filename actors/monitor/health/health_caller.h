// The leader tells the webhook each change of the health, and each finding of weight that begins
// or ends. The log keeps what the webhook got last, so the next leader repeats nothing. OutageAlarm
// covers the time without a leader.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "actors/accounts/machine/health_machine.h"
#include "actors/monitor/health/health_news.h"
#include "messages/cluster/health.h"

namespace dfs {

class HealthCaller {
 public:
  static constexpr size_t kWaitingMax = 16;  // changes; older ones give way
  static constexpr Duration kGivenUpAfter = std::chrono::hours(1);

  // `rows` are those of the lock actor.
  HealthCaller(const Leadership& head, Table& rows, std::function<Result<ClusterStatus>()> status)
      : head_(head), rows_(rows), status_(std::move(status)) {}

  void on(const Envelope& envelope, const NoteOutage& request);
  void on(const Envelope& envelope, const TestHealthWebhook& request);
  // `status` is null while this head does not lead.
  void tick(const ClusterStatus* status, Duration step);
  void stop();
  // Why the webhook does not take the present call; empty: it does.
  const std::string& failure() const { return failure_; }

 private:
  struct Waiting {
    HealthNews news;
    Instant since;
    lock::HealthRow told;
  };

  void follow_reign();
  void forget_calls();
  Result<void> recall();
  bool has_lasted(const std::vector<std::string>& changes, Duration step);
  lock::KeepHealth entry_for(const lock::HealthRow& told) const;
  Task<void> deliver();
  Task<void> test();

  const Leadership& head_;
  Table& rows_;
  const std::function<Result<ClusterStatus>()> status_;
  uint64_t reign_ = 0;
  Duration led_ = {};
  std::optional<lock::HealthRow> last_;      // after the latest call, also one that waits
  std::map<std::string, Duration> differs_;  // how long each change has lasted
  std::deque<Waiting> waiting_;
  std::string failure_;
  std::vector<Envelope> testers_;  // they share one call
  TaskScope delivering_;           // these two last: their flows use all of the above
  TaskScope testing_;
};

}  // namespace dfs
