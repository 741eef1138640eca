// What a head needs to know about the settings that the cluster can store. Their declarations are
// those of dfsd, which implements this (cli/daemon/head_catalog.cc).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/cluster/settings.h"
#include "messages/cluster/stored_settings.h"

namespace dfs {

// The clients of other servers. What is missing cannot be opened, and the head keeps what it has.
struct HeadClients {
  std::optional<lock::OutsideLogIns> outside = {};
  std::optional<PostHealth> post_health = {};
  std::optional<PostHealth> send_heartbeat = {};
  std::vector<std::string> troubles = {};
};

// A setting after a change. It has no values if the change has unset it.
struct CheckedSetting {
  SettingValue value;
  std::string shown = {};
  bool is_secret = false;
};

// Any thread may call it. No text that it returns has a secret.
class SettingCatalog {
 public:
  virtual ~SettingCatalog() = default;

  virtual const std::vector<SettingView>& declared() const = 0;
  virtual const std::vector<OwnSetting>& own() const = 0;
  // Gives the plain settings their stored values, or else the head's own. Returns why it has left
  // some out. It does not block.
  virtual std::vector<std::string> apply(const SettingValues& stored, MonitorSettings& monitor,
                                         LockSettings& lock) const = 0;

  // These two block, but they ask no server.
  virtual HeadClients open(const SettingValues& stored) const = 0;
  // Error: `usage`, if this head or a new server could not apply the result.
  virtual Result<std::vector<CheckedSetting>> check(
      const SettingValues& stored, const std::vector<SettingChange>& changes) const = 0;
};

}  // namespace dfs
