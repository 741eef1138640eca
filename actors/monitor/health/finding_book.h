// Remembers since when each finding lasts, and which ones an administrator has muted.
#pragma once

#include <map>

#include "actors/monitor/leader/leadership.h"
#include "messages/cluster/health.h"

namespace dfs {

class FindingBook {
 public:
  // The log gets the beginning of a finding that lasts so long. The next leader goes on from it.
  static constexpr Duration kLasting = std::chrono::minutes(1);

  // `rows` are those of the lock actor.
  FindingBook(const Leadership& head, Table& rows, std::function<Result<ClusterStatus>()> status)
      : head_(head), rows_(rows), status_(std::move(status)) {}

  Result<void> add_times(std::vector<HealthFinding>& findings) const;
  // Only the leader calls it. The findings have their times.
  void note(const std::vector<HealthFinding>& findings, Duration step);
  void on(const Envelope& envelope, const MuteFinding& request);

 private:
  bool is_settled() const;

  const Leadership& head_;
  Table& rows_;
  const std::function<Result<ClusterStatus>()> status_;
  uint64_t reign_ = 0;
  Duration led_ = {};
  std::map<std::string, int64_t> since_ms_;  // by id
  Instant stores_again_ = {};
};

}  // namespace dfs
