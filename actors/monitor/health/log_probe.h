// Writes an entry into a log that has been idle for long, and reads it back. A busy log proves
// itself.
#pragma once

#include "actors/monitor/cluster/symptom.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

class LogProbe {
 public:
  static constexpr Duration kPatience = std::chrono::seconds(30);  // also between two attempts

  explicit LogProbe(const Leadership& head) : head_(head) {}

  void tick(Duration step);
  void stop() { scope_.clear(); }
  SymptomList symptoms() const;

 private:
  Task<void> probe();
  Task<Result<void>> write_and_read();

  const Leadership& head_;
  uint64_t reign_ = 0;
  LogIndex applied_ = 0;  // at the last tick
  Duration waited_ = {};  // since the last entry, or since the last attempt began
  std::string failure_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs
