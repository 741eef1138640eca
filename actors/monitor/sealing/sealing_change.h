// The leader gives a new sealing key to all heads, and then names it in the log (../sealing.md).
#pragma once

#include "actors/monitor/sealing/key_ring.h"

namespace dfs {

class SealingChange {
 public:
  // `asker` tells the user of the request that is being received.
  SealingChange(const Leadership& head, KeyRing& ring, std::function<std::string()> asker)
      : head_(head), ring_(ring), asker_(std::move(asker)) {}

  void lead();
  void stop();  // this head no longer leads
  void on(const Envelope& envelope, const ChangeSealingKey& request);

 private:
  Result<void> check(const SealingKeys& wanted) const;
  Result<bool> is_in_log(const std::string& key) const;
  Task<void> answer(Envelope origin, SealingKeys wanted, std::string user);
  Task<void> log_own_key();
  Task<Result<void>> change(SealingKeys wanted, std::string user);
  Task<Result<void>> spread(SealingKeys keys, bool must_be_in_use);
  Task<Result<void>> log_key(std::string key, std::string user);

  const Leadership& head_;
  KeyRing& ring_;
  const std::function<std::string()> asker_;
  bool is_changing_ = false;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
