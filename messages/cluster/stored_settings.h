// The conversation "settings": the values that the cluster stores for all heads and gateways.
//
//   administrator → monitor:  ListSettings → SettingList;  ChangeSettings → SettingsChanged
//   monitor → monitor/N:      GetOwnSettings → DaemonSettings
//
// A gateway tells its own settings, and gets the stored ones, with ReportGateway (health.h).
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"
#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kSettingsMax = 128;                    // of one change, or of one daemon
inline constexpr size_t kSettingBytesMax = 256 * 1024;         // of the values of one setting
inline constexpr size_t kStoredSettingsBytesMax = 512 * 1024;  // of all settings together
inline constexpr size_t kPlainSettingBytesMax = 4096;  // of a setting that is no file's content
inline constexpr size_t kShownSettingBytesMax = 200;   // of a daemon's own value, and of its source
inline constexpr size_t kTroubleBytesMax = 1000;

// What the cluster stores of a setting. It seals each form but the first and the last.
namespace setting_form {
inline constexpr const char* kValue = "value";
inline constexpr const char* kAddress = "address";  // a URL; only its scheme and host are shown
inline constexpr const char* kCertificates = "certificates";  // the content of a PEM file
inline constexpr const char* kSecret = "secret";              // the content of a file
inline constexpr const char* kDocument = "document";          // likewise; it is no secret
}  // namespace setting_form

// A setting in the clear. Only a list has several values.
struct SettingValue {
  std::string name;
  std::vector<std::string> values = {};
  bool operator==(const SettingValue&) const = default;
  DFS_FIELDS(name, values)
};
using SettingValues = std::vector<SettingValue>;

// A setting that the cluster can store, and its stored value without secrets.
struct SettingView {
  std::string name;
  std::string role = {};  // "head" or "gateway"
  std::string form = {};
  bool list = false;
  bool named = false;  // a list of NAME=VALUE; each NAME changes by itself
  std::string help = {};
  std::string default_value = {};
  bool stored = false;
  std::string value = {};
  std::string by = {};  // the user who stored it
  int64_t changed_ms = 0;
  DFS_FIELDS(name, role, form, list, named, help, default_value, stored, value, by, changed_ms)
};

// What a daemon would use if the cluster stored nothing.
struct OwnSetting {
  std::string name;
  std::string value = {};   // without secrets
  std::string source = {};  // "default", "flag --x", "environment DFS_X" or "file PATH"
  std::string digest = {};  // of what `value` leaves out
  DFS_FIELDS(name, value, source, digest)
};

// The settings of one head or gateway.
struct DaemonSettings {
  std::string daemon;        // "monitor/2", "gateway of storage/3"
  uint64_t version = 0;      // of the stored settings that it has taken
  std::string trouble = {};  // why it cannot apply some of them
  // A head tells all that the heads should share. A gateway leaves out its defaults.
  std::vector<OwnSetting> own = {};
  DFS_MESSAGE(DaemonSettings, daemon, version, trouble, own)
};
// Asks one head for its own settings.
struct GetOwnSettings {
  using Reply = DaemonSettings;
  DFS_MESSAGE(GetOwnSettings)
};

// All settings that the cluster can store, and the settings of each daemon that answers.
struct SettingList {
  uint64_t version = 0;  // differs after each change; 0: there was none
  std::vector<SettingView> settings = {};
  std::vector<DaemonSettings> heads = {};
  std::vector<DaemonSettings> gateways = {};
  DFS_MESSAGE(SettingList, version, settings, heads, gateways)
};
// Lists the settings. The leader waits up to 2 s for the other heads.
struct ListSettings {
  using Reply = SettingList;
  DFS_MESSAGE(ListSettings)
};

// A setting that names a file takes the content of the file. A named list takes NAME=VALUE, and
// keeps its other names. With `unset`, the values are the names that go; none: the whole setting.
struct SettingChange {
  std::string name;
  std::vector<std::string> values = {};
  bool unset = false;
  DFS_FIELDS(name, values, unset)
};

// The settings are in the log.
struct SettingsChanged {
  uint64_t version = 0;
  Receipt receipt = {};
  DFS_MESSAGE(SettingsChanged, version, receipt)
};
// Makes all changes, or none. Errors: `usage` (a name or a value is no good), `too_large`,
// `unsupported` (a head is too old).
struct ChangeSettings {
  std::vector<SettingChange> changes;
  using Reply = SettingsChanged;
  const char* invalid() const {
    if (changes.size() > kSettingsMax) return "there are more than 128 changes";
    size_t all = 0;
    for (const SettingChange& change : changes) {
      if (change.name.size() > kNameBytesMax) return "the name of a setting is long";
      size_t bytes = 0;
      for (const std::string& value : change.values) bytes += value.size() + 1;
      if (bytes > kSettingBytesMax) return "a setting has 256 KiB or more";
      all += bytes;
    }
    return all > kStoredSettingsBytesMax ? "the settings have more than 512 KiB" : nullptr;
  }
  DFS_MESSAGE(ChangeSettings, changes)
};

}  // namespace dfs
