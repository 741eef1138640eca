// Keeps the trends of the cluster on this head (messages/cluster/trends.h). As the leader it
// measures, and as a follower it copies. Its file has them over a restart.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "actors/disk.h"
#include "actors/monitor/health/trend_series.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

class TrendKeeper {
 public:
  // `requests` tells how many requests about files each head has answered.
  TrendKeeper(const Leadership& head, Disk& disk, std::function<CounterGrowth::Counters()> requests)
      : head_(head), disk_(disk), count_requests_(std::move(requests)) {}

  void begin();  // the replica is open
  // Calls `stopped` when the file is written.
  void stop(std::function<void()> stopped);
  void on(const Envelope& envelope, const GetTrends& request);
  void on(const Envelope& envelope, const ShareTrends& request);

 private:
  // What a leader has seen at its last measurement.
  struct Seen {
    Instant at;
    CounterGrowth written = {};
    CounterGrowth read = {};
    CounterGrowth requests = {};
  };

  std::string file() const { return head_.settings.directory + "/trends"; }
  Task<void> keep();
  Task<void> keep_copying();
  void measure();
  Task<void> load();
  Task<void> save();
  Task<void> finish(std::function<void()> stopped);

  const Leadership& head_;
  Disk& disk_;
  const std::function<CounterGrowth::Counters()> count_requests_;
  Trends trends_;
  std::optional<Seen> seen_;
  bool loaded_ = false;
  bool saving_ = false;
  Signal saved_;
  TaskScope saver_;  // a write on the pool cannot be taken back, so stop() lets it end
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
