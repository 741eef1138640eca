#include "actors/accounts/machine/settings_machine.h"

namespace dfs::lock {

namespace {

constexpr const char* kSettingsVersionKey = "all-settings-version";

}  // namespace

Result<uint64_t> settings_version(Rows& rows) {
  DFS_VALUE(const auto row, rows.get<SettingsVersionRow>(kSettingsVersionKey));
  return row.value_or(SettingsVersionRow()).version;
}

Result<std::vector<StoredSetting>> stored_settings(Rows& rows) {
  DFS_VALUE(const auto row, rows.get<SettingsRow>(kSettingsKey));
  return row.value_or(SettingsRow()).settings;
}

Result<SettingsChanged> keep_settings(PendingRows& rows, const KeepSettings& command) {
  DFS_VALUE(const uint64_t version, settings_version(rows));
  if (version != command.base) {
    return Error{Code::conflict, "somebody has changed the settings meanwhile; try again"};
  }
  SettingsRow row;
  DFS_VALUE(row.settings, stored_settings(rows));
  const auto erase = [&](const std::string& name) {
    return std::erase_if(row.settings, [&](const auto& old) { return old.name == name; }) != 0;
  };
  const auto note = [&](const char* topic, const std::string& name) {
    rows.note(topic, {{"name", name}, {"by", command.by}, {"source", command.source}});
  };
  for (const std::string& name : command.unset) {
    if (erase(name)) note("setting-unset", name);
  }
  for (StoredSetting setting : command.set) {
    erase(setting.name);
    note("setting-set", setting.name);
    setting.by = command.by;
    setting.changed_ms = rows.time_ms();
    row.settings.push_back(std::move(setting));
  }
  size_t bytes = 0;
  for (const StoredSetting& setting : row.settings) bytes += setting.value.bytes.size();
  if (bytes > kStoredSettingsBytesMax) {
    return Error{Code::too_large,
                 "the settings would have more than 512 KiB; give fewer certificates"};
  }
  rows.put(kSettingsKey, row);
  rows.put(kSettingsVersionKey, SettingsVersionRow{command.version});
  return SettingsChanged{command.version, rows.receipt()};
}

}  // namespace dfs::lock
