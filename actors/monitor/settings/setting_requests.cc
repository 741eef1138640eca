#include "actors/monitor/settings/setting_requests.h"

#include <algorithm>

#include "actors/monitor/settings/role_users.h"

namespace dfs {

namespace {

constexpr size_t kListersMax = 64;
constexpr Duration kOwnSettingsWithin = std::chrono::seconds(2);
constexpr Duration kLookForGateways = std::chrono::milliseconds(100);
constexpr uint64_t kSettingsVersionMask = (uint64_t{1} << 48) - 1;  // JavaScript reads it exactly

Error no_catalog() {
  return {Code::invalid, "this head stores no settings"};
}

}  // namespace

void SettingRequests::on(const Envelope& envelope, const GetOwnSettings&) {
  world_.live.refresh();
  head_.service.answer_with(envelope, Result<DaemonSettings>(world_.live.report()));
}

void SettingRequests::on(const Envelope& envelope, const ListSettings&) {
  if (!world_.live.exist()) return head_.service.refuse(envelope, no_catalog());
  if (listers_.size() >= kListersMax) {
    return head_.service.refuse(envelope, {Code::busy, "too many wait for the settings", {}, 100});
  }
  listers_.push_back(origin_of(envelope));
  if (unanswered_ != 0) return;
  std::vector<MemberId> others;
  for (const HeadStatus& head : head_.replica.status().heads) {
    const bool is_heard = std::chrono::milliseconds(head.silent_ms) < kOwnSettingsWithin;
    if (is_heard && head.head != head_.replica.id()) others.push_back(head.head);
  }
  unanswered_ = others.size();
  if (others.empty()) return answer_lists();
  for (const MemberId head : others) scope_.spawn(ask_head(head));
}

Task<void> SettingRequests::ask_head(MemberId head) {
  CallOptions options;
  options.deadline = kOwnSettingsWithin;
  Result<Answer<GetOwnSettings>> answer =
      DFS_AWAIT(head_.calls.ask("monitor/" + std::to_string(head), GetOwnSettings(), options));
  if (answer) answers_.push_back(std::move(answer->message));
  if (--unanswered_ == 0) answer_lists();
}

void SettingRequests::answer_lists() {
  world_.live.refresh();
  std::vector<DaemonSettings> heads = std::exchange(answers_, {});
  heads.push_back(world_.live.report());
  std::ranges::sort(heads, {}, &DaemonSettings::daemon);
  for (const Envelope& origin : std::exchange(listers_, {})) {
    head_.service.read(origin, ListSettings(),
                       [this, heads](Rows&, const ListSettings&) { return list(heads); });
  }
}

Result<SettingList> SettingRequests::list(const std::vector<DaemonSettings>& heads) const {
  Rows rows(world_.rows);
  SettingList all{0, head_.settings.catalog->declared(), heads, world_.gateways()};
  DFS_VALUE(all.version, lock::settings_version(rows));
  DFS_VALUE(const auto stored, lock::stored_settings(rows));
  for (const lock::StoredSetting& setting : stored) {
    if (tls_setting::is_one(setting.name)) continue;
    auto view = std::ranges::find(all.settings, setting.name, &SettingView::name);
    // A later version has stored it.
    if (view == all.settings.end()) view = all.settings.insert(view, SettingView{setting.name});
    view->stored = true;
    view->value = setting.shown;
    view->by = setting.by;
    view->changed_ms = setting.changed_ms;
  }
  return all;
}

void SettingRequests::on(const Envelope& envelope, const ChangeSettings& request) {
  if (!world_.live.exist()) return head_.service.refuse(envelope, no_catalog());
  if (head_.replica.level() < kServersLevel) {
    return head_.service.refuse(
        envelope,
        {Code::unsupported, "some heads are too old for stored settings; upgrade all heads first"});
  }
  std::vector<SettingChange> changes = request.changes;
  Rows accounts(world_.rows);
  const Result<void> bound = bind_role_users(accounts, changes);
  if (!bound) return head_.service.refuse(envelope, bound.error());
  const auto check = [changes, catalog = head_.settings.catalog](const SettingValues& stored) {
    return catalog->check(stored, changes);
  };
  store(envelope, check, concerns_gateways(request));
}

void SettingRequests::store(const Envelope& envelope, Check check, bool is_for_gateways) {
  if (!world_.live.exist()) return head_.service.refuse(envelope, no_catalog());
  if (std::exchange(changing_, true)) {
    return head_.service.refuse(envelope,
                                {Code::busy, "another change of settings is under way", {}, 50});
  }
  scope_.spawn(
      answer_change(origin_of(envelope), std::move(check), world_.asker(), is_for_gateways));
}

void SettingRequests::store_unasked(Check check) {
  if (world_.live.exist() && !std::exchange(changing_, true))
    scope_.spawn(change_unasked(std::move(check)));
}

Task<void> SettingRequests::change_unasked(Check check) {
  const Envelope nobody;
  const std::string user;
  (void)DFS_AWAIT(change(nobody, check, user));
  changing_ = false;
  world_.live.refresh();
}

// A name that no setting has is a pattern.
bool SettingRequests::concerns_gateways(const ChangeSettings& request) const {
  const std::vector<SettingView>& declared = head_.settings.catalog->declared();
  return std::ranges::any_of(request.changes, [&](const SettingChange& change) {
    const auto view = std::ranges::find(declared, change.name, &SettingView::name);
    return view == declared.end() || view->role == "gateway";
  });
}

Task<void> SettingRequests::answer_change(Envelope origin, Check check, std::string user,
                                          bool is_for_gateways) {
  const Result<Outcome> outcome = DFS_AWAIT(change(origin, check, user));
  changing_ = false;
  world_.live.refresh();
  // The client waits next for each gateway that this leader lists.
  while (outcome && is_for_gateways && head_.works() && !world_.knows_all_gateways()) {
    DFS_AWAIT(sleep(head_.bus, kLookForGateways));
  }
  head_.service.answer(origin, outcome);
}

Task<Result<Outcome>> SettingRequests::change(Envelope origin, Check check, std::string user) {
  world_.live.refresh();
  lock::KeepSettings command{world_.live.version(),
                             (head_.bus.random() & kSettingsVersionMask) | 1};
  command.by = user;
  command.source = origin.header.source;
  if (!origin.header.client.empty()) command.source.insert(0, origin.header.client + " via ");
  const auto checked = std::make_shared<Result<std::vector<CheckedSetting>>>(no_catalog());
  const std::function<void()> work = [checked, check, stored = world_.live.values()] {
    *checked = check(stored);
  };
  DFS_AWAIT_OK(run(head_.bus, work));
  DFS_CO_VALUE(const std::vector<CheckedSetting> settings, *checked);
  for (const CheckedSetting& setting : settings) {
    if (setting.value.values.empty()) {
      command.unset.push_back(setting.value.name);
    } else {
      command.set.push_back(world_.live.stored_form(setting));
    }
  }
  // Service::propose_for() would name the asker of another request by now.
  Command entry;
  entry.type = command.kType;
  entry.body = encode(command);
  if (origin.header.request != 0) entry.client = origin.header.from + "#settings";
  entry.request = origin.header.request;
  entry.trace = origin.header.trace;
  Completion<Result<Outcome>> applied;
  head_.replica.propose(std::move(entry), applied.fire());
  Result<Outcome> outcome = co_await applied;
  co_return outcome;
}

}  // namespace dfs
