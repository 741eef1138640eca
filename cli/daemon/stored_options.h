// Puts the values that the cluster stores through the declarations of daemon_settings.cc. A stored
// value replaces that of a flag, a variable or a file. Nothing here shows a secret.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/monitor/settings/catalog.h"
#include "cli/daemon/daemon.h"
#include "cli/daemon/memory_file.h"

namespace dfs::cli {

// The settings of heads and gateways that have the mark Settings::storable().
std::vector<SettingView> storable_settings();
// What a head or a gateway tells of its own settings. It reads the files that they name.
std::vector<OwnSetting> own_settings(Role role, DaemonOptions options);

struct StoredOptions {
  DaemonOptions options;
  std::vector<std::shared_ptr<const MemoryFile>> files = {};  // that `options` names
  std::vector<std::string> troubles = {};                     // why it lacks some stored values

  // Notes an error about `options` as a trouble, without dashes of flags and paths of `files`.
  void note(const Error& error);
};
// `role` is head or gateway. It skips the settings of the other role.
StoredOptions with_stored(Role role, DaemonOptions own, const SettingValues& stored);

// The same for the plain settings of a running head. Returns the troubles.
std::vector<std::string> apply_stored(DaemonOptions own, const SettingValues& stored,
                                      MonitorSettings& monitor, LockSettings& lock);

// Applies the changes to `stored`, and returns the settings that they touch. It checks each value
// by itself, but not whether the values fit together. Error: `usage`.
Result<std::vector<CheckedSetting>> change_stored(SettingValues& stored,
                                                  const std::vector<SettingChange>& changes);

}  // namespace dfs::cli
