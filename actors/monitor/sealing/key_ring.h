// The sealing keys of this head. It seals with the key that the log names, stores the keys that
// other heads tell, and fetches a key that it lacks (../sealing.md).
#pragma once

#include <functional>

#include "actors/monitor/leader/leadership.h"
#include "broker/task.h"
#include "messages/cluster/sealing.h"

namespace dfs {

class KeyRing {
 public:
  // It changes the keys in `settings`, and then calls `changed`.
  KeyRing(const Leadership& head, MonitorSettings& settings, std::function<void()> changed)
      : head_(head), settings_(settings), changed_(std::move(changed)), stored_(keys()) {}

  bool can_change() const { return !keys().empty() && settings_.store_sealing_keys != nullptr; }
  const SealingKeys& keys() const { return settings_.key_of_keys; }
  void begin();  // the replica is open
  void stop() { scope_.clear(); }
  // Takes the key that the table names. False: this head has only retired keys, and must not lead.
  bool refresh();

  // Adds these keys. All keys are durable on return.
  Task<Result<void>> learn(SealingKeys more);
  // Both heads have the keys of both afterwards. Returns the key with which the other one seals.
  Task<Result<std::string>> share_with(MemberId head);
  std::vector<MemberId> other_heads() const;

  void on(const Envelope& envelope, const ShareSealingKeys& request);

 private:
  void take(const SealingKeys& keys);
  bool is_table_readable() const;
  Task<void> keep_following();
  Task<void> fetch();
  Task<void> answer(Envelope origin, SealingKeys told);

  const Leadership& head_;
  MonitorSettings& settings_;
  const std::function<void()> changed_;
  SealingKeys stored_;
  bool has_told_lack_ = false;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
