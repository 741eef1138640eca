// Tries settings of LDAP and OpenID Connect, one trial at a time, and stores nothing.
#pragma once

#include <optional>

#include "actors/monitor/settings/live_settings.h"
#include "messages/cluster/log_in_trial.h"

namespace dfs {

class LogInTrials {
 public:
  LogInTrials(const Leadership& head, LiveSettings& live) : head_(head), live_(live) {}

  void on(const Envelope& envelope, const TryLogIns& request);
  void stop() { scope_.clear(); }

 private:
  Task<void> answer(TryLogIns request);

  const Leadership& head_;
  LiveSettings& live_;
  std::optional<Envelope> asker_;  // of the trial that runs
  TaskScope scope_;                // last: its flow uses all of the above
};

}  // namespace dfs
