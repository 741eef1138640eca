// Keeps the settings of this head as the log has them, on the leader and on each follower.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/accounts/machine/settings_machine.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/settings/catalog.h"

namespace dfs {

class LiveSettings {
 public:
  // It changes `settings` and the settings of `lock`. `rows` are those of the lock actor.
  LiveSettings(const Leadership& head, MonitorSettings& settings, Table& rows,
               const std::unique_ptr<Lock>& lock)
      : head_(head), settings_(settings), rows_(rows), lock_(lock) {}

  bool exist() const { return settings_.catalog != nullptr && lock_ != nullptr; }
  void begin();  // the replica is open
  void stop() { scope_.clear(); }
  // Takes the stored settings if they have changed. The plain ones count when it returns, so a new
  // leader calls it before its jobs begin. The clients of other servers follow a moment later.
  void refresh();
  // This head has another sealing key. The next refresh() tries the settings that did not open.
  void open_again() {
    if (!troubles_.empty() && !opening_) version_ = clients_version_ = 0;
  }
  // Refuses a log-in during that moment, so that the client asks again.
  bool holds_back(const Envelope& envelope);

  uint64_t version() const { return version_; }
  const SettingValues& values() const { return values_; }  // those that this head can open
  SettingValues of_gateways() const;
  lock::StoredSetting stored_form(const CheckedSetting& setting) const;

  DaemonSettings report() const;
  // After this, an administrator can compare the digests, but cannot guess a secret from them.
  void blind(std::vector<OwnSetting>& own) const;

 private:
  Task<void> keep_refreshing();
  Result<SettingValue> opened(const lock::StoredSetting& setting) const;
  Task<void> open_clients();

  const Leadership& head_;
  MonitorSettings& settings_;
  Table& rows_;
  const std::unique_ptr<Lock>& lock_;
  uint64_t version_ = 0;
  uint64_t clients_version_ = 0;
  SettingValues values_;
  std::vector<std::string> troubles_;
  bool opening_ = false;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
