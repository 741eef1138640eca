#include "actors/client/cluster_settings.h"

#include <algorithm>

#include "actors/client/ask.h"

namespace dfs {

namespace {

constexpr Duration kSettingsTakenWithin = std::chrono::seconds(5);
constexpr Duration kSettingsLookAgain = std::chrono::milliseconds(100);
constexpr Duration kLogInsTriedWithin = std::chrono::seconds(50);

// A gateway leaves out its defaults.
OwnSetting own_setting_of(const DaemonSettings& daemon, const std::string& name) {
  const auto own = std::ranges::find(daemon.own, name, &OwnSetting::name);
  return own != daemon.own.end() ? *own : OwnSetting{name, "", "default"};
}

SettingState state_of_setting(const SettingView& view, std::vector<DaemonSettings> daemons) {
  SettingState state{view.name, view.default_value, "default"};
  for (DaemonSettings& daemon : daemons) {
    const OwnSetting own = own_setting_of(daemon, view.name);
    if (own.source != "default") state.local.push_back({daemon.daemon, own.value, own.source});
    daemon.own.push_back({view.name, view.default_value});  // counts only if it has told none
  }
  if (view.stored || !state.local.empty()) {
    state.value = view.stored ? view.value : state.local.front().value;
    state.source = view.stored ? "cluster" : "local";
  }
  state.differs = !view.stored && agreeing_in(daemons, view.name).size() > 1;
  state.by = view.by;
  state.changed_ms = view.changed_ms;
  state.default_value = view.default_value;
  state.form = view.form;
  state.help = view.help;
  return state;
}

}  // namespace

Task<Result<SettingList>> list_settings(Client& client) {
  Result<SettingList> list = DFS_AWAIT(ask_monitor(client, ListSettings()));
  if (list.code() != Code::unsupported) co_return list;
  co_return Error{Code::unsupported,
                  "the heads are too old for stored settings; upgrade all heads first"};
}

Task<Result<LogInsTried>> try_log_ins(Client& client, TryLogIns request) {
  if (const char* why = request.invalid()) co_return Error{Code::usage, why};
  Result<LogInsTried> tried = DFS_AWAIT(ask_within(client, request, kLogInsTriedWithin));
  if (tried.code() != Code::unsupported) co_return tried;
  co_return Error{Code::unsupported, "the heads are too old for this test; upgrade them first"};
}

AgreeingDaemons agreeing_in(const std::vector<DaemonSettings>& daemons, const std::string& name) {
  AgreeingDaemons groups;
  std::vector<std::string> values;
  for (const DaemonSettings& daemon : daemons) {
    const OwnSetting own = own_setting_of(daemon, name);
    const std::string value = own.digest + " " + own.value;
    const auto place = static_cast<size_t>(std::ranges::find(values, value) - values.begin());
    if (place == values.size()) {
      values.push_back(value);
      groups.emplace_back();
    }
    groups[place].push_back(daemon.daemon);
  }
  return groups;
}

std::vector<SettingState> setting_states(const SettingList& list) {
  std::vector<SettingState> states;
  states.reserve(list.settings.size());
  for (const SettingView& view : list.settings) {
    states.push_back(state_of_setting(view, view.role == "gateway" ? list.gateways : list.heads));
  }
  return states;
}

namespace {

Task<std::vector<std::string>> await_daemons(Client& client) {
  const Instant end = client.bus().now() + kSettingsTakenWithin;
  while (true) {
    std::vector<std::string> remarks;
    const Result<SettingList> list = DFS_AWAIT(list_settings(client));
    if (!list) {
      remarks.push_back("the cluster has stored the change, but then: " + list.error().text);
      co_return remarks;
    }
    std::vector<DaemonSettings> daemons = list->heads;
    daemons.insert(daemons.end(), list->gateways.begin(), list->gateways.end());
    bool waits = false;
    for (const DaemonSettings& daemon : daemons) {
      if (daemon.version != list->version) {
        waits = true;
        remarks.push_back(daemon.daemon + " has not taken the change yet");
      } else if (!daemon.trouble.empty()) {
        remarks.push_back(daemon.daemon + " cannot apply all settings: " + daemon.trouble);
      }
    }
    if (!waits || client.bus().now() >= end) co_return remarks;
    DFS_AWAIT(sleep(client.bus(), kSettingsLookAgain));
  }
}

}  // namespace

Task<Result<std::vector<std::string>>> change_settings(Client& client,
                                                       std::vector<SettingChange> changes) {
  const ChangeSettings request{std::move(changes)};
  if (const char* why = request.invalid()) co_return Error{Code::usage, why};
  DFS_AWAIT_OK(ask_monitor(client, request));
  std::vector<std::string> remarks = DFS_AWAIT(await_daemons(client));
  co_return remarks;
}

Task<Result<std::vector<std::string>>> change_tls(Client& client, ChangeTls request) {
  if (const char* why = request.invalid()) co_return Error{Code::usage, why};
  DFS_AWAIT_OK(ask_monitor(client, request));
  std::vector<std::string> remarks = DFS_AWAIT(await_daemons(client));
  const GetTls question;
  const Result<TlsStatus> status = DFS_AWAIT(ask_monitor(client, question));
  if (!status || request.action == "challenge") co_return remarks;
  if (status->source == tls_source::kStored && request.action != "set")
    remarks.emplace_back("the gateways serve the stored certificate until: dfsctl tls unset");
  for (const TlsOfGateway& each : status->gateways) {
    if (each.source == tls_source::kFiles) {
      remarks.push_back(each.gateway + " keeps its own tls-certificate; remove that setting there");
    } else if (each.source == tls_source::kNone && status->source != tls_source::kNone) {
      remarks.push_back(each.gateway +
                        " has no certificate; it needs this release and an s3-ticket");
    }
  }
  co_return remarks;
}

}  // namespace dfs
