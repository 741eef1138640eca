// The settings of the cluster: rows, commands and operations. They are beside the users because
// each change belongs into the audit.
#pragma once

#include <string>
#include <vector>

#include "actors/replica/rows.h"
#include "messages/cluster/health.h"

namespace dfs::lock {

struct StoredSetting {
  std::string name;
  std::string shown = {};  // without secrets
  Blob value = {};         // an encoded SettingValue
  bool sealed = false;     // `value` is wrapped with the key of keys
  std::string by = {};
  int64_t changed_ms = 0;
  DFS_FIELDS(name, shown, value, sealed, by, changed_ms)
};

inline constexpr const char* kSettingsKey = "all-settings";
struct SettingsRow {
  static constexpr bool kVersioned = false;
  std::vector<StoredSetting> settings;
  DFS_FIELDS(settings)
};

// A row of its own, because each head reads it every second.
struct SettingsVersionRow {
  static constexpr bool kVersioned = false;
  uint64_t version = 0;
  DFS_FIELDS(version)
};

// A checked ChangeSettings. Error: `conflict`, the settings have changed since the check.
struct KeepSettings {
  uint64_t base = 0;  // the version that the leader has checked against
  // Random. A count could repeat after a restore, and a gateway would then miss the change.
  uint64_t version = 0;
  std::vector<StoredSetting> set = {};
  std::vector<std::string> unset = {};
  std::string by = {};
  std::string source = {};
  DFS_MESSAGE(KeepSettings, base, version, set, unset, by, source)
};

Result<SettingsChanged> keep_settings(PendingRows& rows, const KeepSettings& command);

Result<uint64_t> settings_version(Rows& rows);
Result<std::vector<StoredSetting>> stored_settings(Rows& rows);

}  // namespace dfs::lock
