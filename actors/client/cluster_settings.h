// Reads and changes the settings that the cluster stores. All of it needs an administrator.
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"
#include "messages/cluster/log_in_trial.h"
#include "messages/cluster/stored_settings.h"
#include "messages/cluster/tls.h"

namespace dfs {

// The value of a flag, a variable or a file of one daemon.
struct LocalSetting {
  std::string daemon;
  std::string value = {};
  std::string source = {};
  DFS_FIELDS(daemon, value, source)
};

// A setting as it counts in the cluster. No value has a secret.
struct SettingState {
  std::string name;
  std::string value = {};   // if the daemons differ: that of the first in `local`
  std::string source = {};  // "cluster", "local" or "default"
  bool differs = false;     // not all daemons use the same value
  std::string by = {};
  int64_t changed_ms = 0;
  std::vector<LocalSetting> local = {};  // also those that the stored value replaces
  std::string default_value = {};
  std::string form = {};
  std::string help = {};
  DFS_FIELDS(name, value, source, differs, by, changed_ms, local, default_value, form, help)
};

// `unsupported` says that the heads need an upgrade.
Task<Result<SettingList>> list_settings(Client& client);
std::vector<SettingState> setting_states(const SettingList& list);

// Daemons that use the same value of a setting. One group means that all agree.
using AgreeingDaemons = std::vector<std::vector<std::string>>;
AgreeingDaemons agreeing_in(const std::vector<DaemonSettings>& daemons, const std::string& name);

// Stores the changes, and waits up to 5 s until each daemon that answers uses them. Returns a
// sentence for each daemon that does not.
Task<Result<std::vector<std::string>>> change_settings(Client& client,
                                                       std::vector<SettingChange> changes);

// The same for TLS. It also names each gateway that serves no certificate of the cluster.
Task<Result<std::vector<std::string>>> change_tls(Client& client, ChangeTls request);

// It waits up to 50 s for the directory and the provider.
Task<Result<LogInsTried>> try_log_ins(Client& client, TryLogIns request);

}  // namespace dfs
