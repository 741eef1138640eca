#include "cli/daemon/stored_options.h"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "broker/whole_file.h"
#include "messages/cluster/tls.h"
#include "messages/crypto/hashes.h"
#include "messages/utf8.h"

namespace dfs::cli {

namespace {

using Texts = std::vector<std::string>;

constexpr std::string_view kPemBegin = "-----BEGIN CERTIFICATE-----";
constexpr size_t kFingerprintBytes = 4;

// The declarations of a role, bound to `options`.
struct Declared {
  Declared(Role role, DaemonOptions& options) { add_settings(settings, role, options); }
  CLI::App app;
  Settings settings{app};
};

bool is_whole_file(Stored stored) {
  return stored == Stored::certificates || stored == Stored::document;
}

bool is_content(const MarkedSetting& setting) {
  return is_whole_file(setting.stored) || setting.stored == Stored::secret;
}

const char* form_of(Stored stored) {
  if (stored == Stored::address) return setting_form::kAddress;
  if (stored == Stored::certificates) return setting_form::kCertificates;
  if (stored == Stored::document) return setting_form::kDocument;
  return stored == Stored::secret ? setting_form::kSecret : setting_form::kValue;
}

// Of NAME=VALUE.
std::string entry_name(const std::string& entry) {
  return entry.substr(0, entry.find('='));
}

// `entry` in two parts: "NAME=" if the list is named, and the rest.
std::pair<std::string, std::string> entry_parts(const MarkedSetting& setting,
                                                const std::string& entry) {
  const size_t cut = setting.named ? entry.find('=') + 1 : 0;
  return {entry.substr(0, cut), entry.substr(cut)};
}

void put_entry(Texts& entries, const std::string& entry) {
  std::erase_if(entries, [&](const auto& old) { return entry_name(old) == entry_name(entry); });
  entries.push_back(entry);
}

// The user, the path and the query of a webhook may all be its password.
std::string shown_address(const std::string& url) {
  const size_t scheme = url.find("://");
  if (scheme == url.npos) return "***";
  const size_t end = std::min(url.find_first_of("/?#", scheme + 3), url.size());
  const size_t user = url.rfind('@', end);
  const size_t host = user == url.npos || user < scheme ? scheme + 3 : user + 1;
  return url.substr(0, scheme + 3) + url.substr(host, end - host) +
         (end + 1 < url.size() ? "/***" : "");
}

std::string shown_value(Stored stored, const std::string& value) {
  if (value.empty() || stored == Stored::no || stored == Stored::value) return value;
  if (stored == Stored::address) return shown_address(value);
  if (stored == Stored::secret) return "***";
  return (stored == Stored::document ? "sha256:" : "PEM sha256:") +
         to_hex(hash_bytes(HashKind::sha256, value).substr(0, kFingerprintBytes));
}

// `values` have the content of files, and not their paths.
std::string shown_values(const MarkedSetting& setting, const Texts& values) {
  std::string text;
  for (const std::string& entry : values) {
    const auto [name, value] = entry_parts(setting, entry);
    text += (text.empty() ? "" : ",") + name + shown_value(setting.stored, value);
  }
  return text;
}

// A secret is the first line of its file.
std::string content_in_use(const MarkedSetting& setting, const std::string& content) {
  return setting.stored == Stored::secret ? content.substr(0, content.find_first_of("\r\n"))
                                          : content;
}

Texts own_contents(const MarkedSetting& setting) {
  if (!is_content(setting)) return setting.values;
  Texts contents;
  for (const std::string& entry : setting.values) {
    auto [name, path] = entry_parts(setting, entry);
    if (setting.named && path.starts_with('@')) path.erase(0, 1);
    const Result<std::string> content = path.empty() ? path : read_whole_file(path);
    contents.push_back(name + (content ? content_in_use(setting, *content) : path));
  }
  return contents;
}

// What a flag would say in place of the stored values.
Result<Texts> as_flag(const MarkedSetting& setting, const Texts& stored, StoredOptions& made) {
  Texts values = setting.named ? setting.values : Texts();
  for (std::string entry : stored) {
    const auto [name, content] = entry_parts(setting, entry);
    if (is_content(setting) && !content.empty()) {
      DFS_VALUE(const std::shared_ptr<const MemoryFile> file, MemoryFile::of(content));
      made.files.push_back(file);
      entry = name + (setting.named ? "@" : "") + file->path();
    }
    setting.named ? put_entry(values, entry) : values.push_back(entry);
  }
  return values;
}

const MarkedSetting* find_storable(const std::vector<MarkedSetting>& all, const std::string& name) {
  const auto found = std::ranges::find(all, name, &MarkedSetting::name);
  return found != all.end() && found->stored != Stored::no ? &*found : nullptr;
}

Error not_storable(const std::string& name, const std::vector<MarkedSetting>& marked) {
  for (const Role role : {Role::server, Role::head, Role::storage, Role::gateway, Role::agent}) {
    DaemonOptions options = default_options(role);
    if (Declared(role, options).settings.source_of(name).empty()) continue;
    return {Code::usage, "the cluster cannot store " + name +
                             "; give it to each daemon as a flag, or in its file"};
  }
  Texts known;
  for (const MarkedSetting& setting : marked) {
    if (setting.stored != Stored::no) known.push_back(setting.name);
  }
  const std::string near = nearest(name, known);
  return {Code::usage,
          "there is no setting `" + name + "`; " +
              (near.empty() ? "see dfsctl settings list" : "did you mean " + near + "?")};
}

Result<void> check_entry(const MarkedSetting& setting, const std::string& entry) {
  const auto refuse = [&](const std::string& why) {
    return Result<void>(Code::usage, setting.name + ": " + why);
  };
  const auto [name, value] = entry_parts(setting, entry);
  if (setting.named && (name.size() < 2 || name.contains(',') || value.empty())) {
    return refuse("each value has the form NAME=…");
  }
  if (setting.stored == Stored::certificates) {
    const bool is_pem = value.empty() || value.contains(kPemBegin);
    return is_pem ? Result<void>() : refuse("the file has no certificate in the PEM format");
  }
  if (setting.stored == Stored::document) return {};
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 127; };
  if (std::ranges::any_of(entry, is_control) || !is_utf8(entry)) {
    return refuse("the value has a control character, or is not UTF-8");
  }
  return {};
}

// The values of a change as the cluster stores them.
Result<Texts> parsed_values(Settings& settings, const MarkedSetting& setting, const Texts& given) {
  if (given.empty()) return Error{Code::usage, setting.name + " needs a value"};
  if (given.size() > 1 && !setting.list) {
    return Error{Code::usage, setting.name + " takes only one value"};
  }
  Texts values;
  if (is_content(setting)) {
    for (const std::string& entry : given) {
      values.push_back(content_in_use(setting, entry));
      if (values.back().empty() && !entry.empty()) {
        return Error{Code::usage, setting.name + ": the first line of the file is empty"};
      }
    }
  } else {
    if (const Result<void> taken = settings.assign(setting.name, given); !taken) {
      return Error{Code::usage, setting.name + ": " + taken.error().text};
    }
    values = find_storable(settings.marked(), setting.name)->values;
  }
  if (values.empty()) values.emplace_back();  // an empty list is a value too
  for (const std::string& entry : values) DFS_CHECK(check_entry(setting, entry));
  return values;
}

Result<Texts> changed_values(Settings& settings, const MarkedSetting& setting, Texts before,
                             const SettingChange& change) {
  if (change.unset && change.values.empty()) return Texts();
  if (change.unset && !setting.named) {
    return Error{Code::usage, setting.name + " has no named parts; give only its name"};
  }
  if (change.unset) {
    std::erase_if(before, [&](const std::string& entry) {
      return std::ranges::contains(change.values, entry_name(entry));
    });
    return before;
  }
  DFS_VALUE(const Texts given, parsed_values(settings, setting, change.values));
  Texts values = setting.named ? std::move(before) : Texts();
  for (const std::string& entry : given) {
    setting.named ? put_entry(values, entry) : values.push_back(entry);
  }
  for (const std::string& entry : values) {
    if (is_whole_file(setting.stored) || entry.size() <= kPlainSettingBytesMax) continue;
    return Error{Code::usage, setting.name + ": a value has more than 4096 bytes"};
  }
  if (values.size() > kSettingsMax ||
      shown_values(setting, values).size() > kPlainSettingBytesMax) {
    return Error{Code::usage, setting.name + ": the list has more than 128 values or 4096 bytes"};
  }
  return values;
}

}  // namespace

std::vector<SettingView> storable_settings() {
  std::vector<SettingView> views;
  for (const Role role : {Role::head, Role::gateway}) {
    DaemonOptions options = default_options(role);
    for (const MarkedSetting& setting : Declared(role, options).settings.marked()) {
      if (setting.stored == Stored::no) continue;
      views.push_back({setting.name, name_of(role), form_of(setting.stored), setting.list,
                       setting.named, setting.help, shown_values(setting, setting.values)});
    }
  }
  return views;
}

std::vector<OwnSetting> own_settings(Role role, DaemonOptions options) {
  std::vector<OwnSetting> all;
  for (const MarkedSetting& setting : Declared(role, options).settings.marked()) {
    const auto given = options.sources.find(setting.name);
    const std::string source = given == options.sources.end() ? "default" : given->second;
    if (role == Role::gateway && source == "default") continue;
    const SettingValue content{setting.name, own_contents(setting)};
    const std::string shown = shown_values(setting, content.values);
    OwnSetting own{setting.name, shown.substr(0, kShownSettingBytesMax),
                   source.substr(0, kShownSettingBytesMax)};
    const bool hides = setting.stored == Stored::address || is_content(setting);
    if (!shown.empty() && (hides || shown != own.value)) {
      own.digest = to_hex(hmac_sha256("setting", encode(content)));
    }
    all.push_back(std::move(own));
  }
  return all;
}

void StoredOptions::note(const Error& error) {
  std::string text = " " + error.text;
  const auto replace = [&text](const std::string& old, const std::string& with) {
    for (size_t at = text.find(old); at != text.npos; at = text.find(old, at + with.size())) {
      text.replace(at, old.size(), with);
    }
  };
  replace(" --", " ");
  for (const auto& file : files) replace(file->path(), "the stored file");
  troubles.push_back(text.substr(1));
}

StoredOptions with_stored(Role role, DaemonOptions own, const SettingValues& stored) {
  StoredOptions made{std::move(own)};
  Declared declared(role, made.options);
  const std::vector<MarkedSetting> marked = declared.settings.marked();
  const std::vector<SettingView> of_all_roles = storable_settings();
  for (const SettingValue& value : stored) {
    if (tls_setting::is_one(value.name)) continue;
    if (!std::ranges::contains(of_all_roles, value.name, &SettingView::name)) {
      made.troubles.push_back("this version does not know " + value.name);
    }
    const MarkedSetting* const setting = find_storable(marked, value.name);
    if (setting == nullptr) continue;
    const Result<Texts> values = as_flag(*setting, value.values, made);
    const Result<void> taken =
        values ? declared.settings.assign(value.name, *values) : values.error();
    if (!taken) made.troubles.push_back(value.name + ": " + taken.error().text);
  }
  return made;
}

std::vector<std::string> apply_stored(DaemonOptions own, const SettingValues& stored,
                                      MonitorSettings& monitor, LockSettings& lock) {
  CLI::App own_app;
  CLI::App live_app;
  Settings of_own(own_app);
  Settings live(live_app);
  add_head_policies(of_own, own.monitor, own.lock);
  add_head_policies(live, monitor, lock);
  const std::vector<MarkedSetting> marked = of_own.marked();
  // check_policies() must blame the right value, so all begin as the head's own.
  for (const MarkedSetting& setting : marked) {
    if (setting.stored != Stored::no) (void)live.assign(setting.name, setting.values);
  }
  StoredOptions made{std::move(own)};
  for (const SettingValue& value : stored) {
    const MarkedSetting* const setting = find_storable(marked, value.name);
    if (setting == nullptr) continue;
    // with_stored() tells of a value that does not parse.
    if (!live.assign(value.name, value.values)) continue;
    if (const Result<void> fits = check_policies(monitor); !fits) {
      made.note(fits.error());
      (void)live.assign(value.name, setting->values);
    }
  }
  return std::move(made.troubles);
}

Result<std::vector<CheckedSetting>> change_stored(SettingValues& stored,
                                                  const std::vector<SettingChange>& changes) {
  if (changes.empty()) return Error{Code::usage, "the request names no setting"};
  DaemonOptions options = default_options(Role::server);
  Declared declared(Role::server, options);
  const std::vector<MarkedSetting> marked = declared.settings.marked();
  std::vector<CheckedSetting> touched;
  for (const SettingChange& change : changes) {
    if (change.name == "tls" || change.name.starts_with("tls-"))
      return Error{Code::usage, "TLS has commands of its own; see dfsctl tls --help"};
    const auto old = std::ranges::find(stored, change.name, &SettingValue::name);
    const MarkedSetting* const setting = find_storable(marked, change.name);
    CheckedSetting now{{change.name}};
    if (setting != nullptr) {
      const Texts before = old == stored.end() ? Texts() : old->values;
      DFS_VALUE(now.value.values, changed_values(declared.settings, *setting, before, change));
      DFS_CHECK(check_s3_url(options.s3.url));
      now.shown = shown_values(*setting, now.value.values);
      now.is_secret = setting->stored != Stored::value && setting->stored != Stored::document;
    } else if (!change.unset || old == stored.end()) {  // a later version may have stored it
      return not_storable(change.name, marked);
    }
    if (old != stored.end()) stored.erase(old);
    if (!now.value.values.empty()) stored.push_back(now.value);
    std::erase_if(touched, [&](const auto& earlier) { return earlier.value.name == change.name; });
    touched.push_back(std::move(now));
  }
  return touched;
}

}  // namespace dfs::cli
