#include "actors/monitor/settings/live_settings.h"

#include <algorithm>

#include "messages/crypto/hashes.h"

namespace dfs {

namespace {

constexpr Duration kSettingsLookPeriod = std::chrono::seconds(1);
constexpr Duration kOpenClientsAgain = std::chrono::milliseconds(100);
constexpr size_t kBlindDigestBytes = 8;

std::string setting_purpose(const std::string& name) {
  return "zdfs setting 1 " + name;
}

}  // namespace

void LiveSettings::begin() {
  if (exist()) scope_.spawn(keep_refreshing());
}

Task<void> LiveSettings::keep_refreshing() {
  while (true) {
    refresh();
    DFS_AWAIT(sleep(head_.bus, kSettingsLookPeriod));
  }
}

lock::StoredSetting LiveSettings::stored_form(const CheckedSetting& setting) const {
  const std::string& name = setting.value.name;
  std::string bytes = encode(setting.value);
  if (setting.is_secret) {
    bytes = wrap(key_of_keys(settings_.key_of_keys), setting_purpose(name), bytes,
                 settings_.random_bytes);
  }
  return {name, setting.shown, {std::move(bytes)}, setting.is_secret};
}

Result<SettingValue> LiveSettings::opened(const lock::StoredSetting& setting) const {
  if (!setting.sealed) return decode<SettingValue>(setting.value.bytes);
  DFS_VALUE(const std::string bytes, unwrap(key_of_keys(settings_.key_of_keys),
                                            setting_purpose(setting.name), setting.value.bytes));
  return decode<SettingValue>(bytes);
}

void LiveSettings::refresh() {
  const bool is_readable = head_.service.leading || head_.replica.staleness().has_value();
  if (!exist() || head_.stopping || !is_readable) return;
  Rows rows(rows_);
  const Result<uint64_t> version = lock::settings_version(rows);
  if (!version || *version == version_) return;
  const auto stored = lock::stored_settings(rows);
  if (!stored) return;  // the replica deals with a damaged table
  version_ = *version;
  values_.clear();
  troubles_.clear();
  for (const lock::StoredSetting& setting : *stored) {
    if (Result<SettingValue> value = opened(setting)) {
      values_.push_back(std::move(*value));
    } else {
      troubles_.push_back(setting.name + " is sealed with another sealing.key");
    }
  }
  for (std::string& trouble : settings_.catalog->apply(values_, settings_, lock_->settings())) {
    troubles_.push_back(std::move(trouble));
  }
  if (!opening_) scope_.spawn(open_clients());
}

Task<void> LiveSettings::open_clients() {
  opening_ = true;
  while (clients_version_ != version_) {
    const uint64_t version = version_;
    const auto clients = std::make_shared<HeadClients>();
    const std::function<void()> work = [clients, catalog = settings_.catalog, values = values_] {
      *clients = catalog->open(values);
    };
    const Result<void> ran = DFS_AWAIT(run(head_.bus, work));
    if (!ran) DFS_AWAIT(sleep(head_.bus, kOpenClientsAgain));
    if (!ran || version != version_) continue;
    if (clients->outside) lock_->use(std::move(*clients->outside));
    if (clients->post_health) settings_.post_health = std::move(*clients->post_health);
    if (clients->send_heartbeat) settings_.send_heartbeat = std::move(*clients->send_heartbeat);
    troubles_.insert(troubles_.end(), clients->troubles.begin(), clients->troubles.end());
    clients_version_ = version;
  }
  opening_ = false;
  head_.bus.log(Level::info, "stored settings taken", {{"settings", values_.size()}});
  for (const std::string& trouble : troubles_) {
    head_.bus.log(Level::error, "this head cannot apply a stored setting", {{"why", trouble}});
  }
}

bool LiveSettings::holds_back(const Envelope& envelope) {
  constexpr Type kOfLogIns[] = {Type::LogIn,        Type::BeginOidcLogIn, Type::FinishOidcLogIn,
                                Type::GetSignUp,    Type::AddUser,        Type::AssumeWebRole,
                                Type::OpenAccessKey};
  if (!opening_ || !std::ranges::contains(kOfLogIns, envelope.header.type)) return false;
  head_.service.refuse(envelope,
                       {Code::unavailable, "this head takes new settings; ask again", {}, 20});
  return true;
}

SettingValues LiveSettings::of_gateways() const {
  SettingValues found;
  for (const SettingValue& value : values_) {
    const std::vector<SettingView>& declared = settings_.catalog->declared();
    const auto view = std::ranges::find(declared, value.name, &SettingView::name);
    if (view != declared.end() && view->role == "gateway") found.push_back(value);
  }
  return found;
}

DaemonSettings LiveSettings::report() const {
  DaemonSettings told{head_.bus.address(), clients_version_};
  for (const std::string& trouble : troubles_) {
    told.trouble += (told.trouble.empty() ? "" : "; ") + trouble;
  }
  if (exist()) told.own = settings_.catalog->own();
  blind(told.own);
  return told;
}

void LiveSettings::blind(std::vector<OwnSetting>& own) const {
  for (OwnSetting& setting : own) {
    if (setting.digest.empty()) continue;
    const std::string keyed = hmac_sha256(settings_.archive.secret.first(),
                                          "zdfs digest of a setting 1 " + setting.digest);
    setting.digest = to_hex(keyed.substr(0, kBlindDigestBytes));
  }
}

}  // namespace dfs
