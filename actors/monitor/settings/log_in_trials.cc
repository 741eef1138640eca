#include "actors/monitor/settings/log_in_trials.h"

#include <algorithm>

#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kTrialGroupsNamed = 20;

// A secret, and the setting that says who gets it.
constexpr std::pair<const char*, const char*> kSecretsOfServers[] = {
    {"ldap-bind-password-file", "ldap-url"}, {"oidc-client-secret-file", "oidc-issuer"}};

bool is_in_use(const SettingCatalog& catalog, const SettingValues& stored,
               const std::string& secret) {
  const auto kept = std::ranges::find(stored, secret, &SettingValue::name);
  if (kept != stored.end()) return !kept->values.empty() && !kept->values.front().empty();
  const auto own = std::ranges::find(catalog.own(), secret, &OwnSetting::name);
  return own != catalog.own().end() && !own->value.empty();
}

// A trial leaves nothing in the audit. So it must not send a secret to a server of its choice.
Result<void> check_trial(const SettingCatalog& catalog, const SettingValues& stored,
                         const std::vector<SettingChange>& changes) {
  for (const SettingChange& change : changes) {
    const std::string& name = change.name;
    if (!name.starts_with("ldap-") && !name.starts_with("oidc-") && !name.starts_with("outside-")) {
      return {Code::usage, name + " is no setting of log-ins"};
    }
  }
  for (const auto& pair : kSecretsOfServers) {
    const std::string secret = pair.first;
    const std::string server = pair.second;
    if (!std::ranges::contains(changes, server, &SettingChange::name)) continue;
    const auto last = std::find_if(changes.rbegin(), changes.rend(),
                                   [&](const SettingChange& each) { return each.name == secret; });
    const bool is_named = last != changes.rend();
    if (is_named && !last->unset) continue;
    if (!is_in_use(catalog, is_named ? SettingValues() : stored, secret)) continue;
    return {Code::usage,
            "a test with another " + server + " needs the secret again; give " + secret};
  }
  return {};
}

TrialResult trial_of_person(const std::string& user, const lock::Vouched& person) {
  const auto failed = [&](const std::string& why) {
    return TrialResult{kLdapSource, false, user + " cannot log in: " + why};
  };
  if (!person && person.error().has_reason(reason::kPassword)) {
    return failed("the password is wrong, or ldap-user-filter does not find exactly one entry");
  }
  if (!person) return failed(person.error().text);
  if (person->left) return failed(person->remark);
  if (!person->lack.empty()) return failed(person->lack);
  std::string groups;
  for (size_t i = 0; i < std::min(person->groups.size(), kTrialGroupsNamed); ++i) {
    const lock::OutsideGroup& group = person->groups[i];
    if (!group.name.empty()) groups += (groups.empty() ? "" : ", ") + group.name;
  }
  if (person->groups.size() > kTrialGroupsNamed) groups += " and more";
  if (!person->knows_groups) groups = "not known, because " + person->remark;
  return {kLdapSource, person->knows_groups,
          "the directory accepts " + person->name + " as " +
              (person->admin ? "an administrator" : "a user") +
              "; groups: " + (groups.empty() ? "none" : groups)};
}

// It blocks.
Result<LogInsTried> run_trial(const SettingCatalog& catalog, SettingValues values,
                              const TryLogIns& request) {
  DFS_CHECK(check_trial(catalog, values, request.changes));
  if (!request.changes.empty()) {
    DFS_VALUE(const std::vector<CheckedSetting> changed, catalog.check(values, request.changes));
    for (const CheckedSetting& setting : changed) {
      std::erase_if(values,
                    [&](const SettingValue& old) { return old.name == setting.value.name; });
      if (!setting.value.values.empty()) values.push_back(setting.value);
    }
  }
  const HeadClients clients = catalog.open(values);
  if (!clients.outside) return Error{Code::usage, clients.troubles.front()};
  const lock::OutsideLogIns& outside = *clients.outside;
  if (!outside.directory && !outside.provider) {
    return Error{Code::usage, "there is nothing to test; give ldap-url or oidc-issuer"};
  }
  if (!outside.directory && !request.user.empty()) {
    return Error{Code::usage, "only a directory checks a password; give ldap-url"};
  }
  LogInsTried tried;
  if (outside.directory) tried.results = outside.directory->probe();
  if (!request.user.empty() && std::ranges::any_of(tried.results, &TrialResult::ok)) {
    const lock::Vouched person = outside.directory->check(request.user, request.password.bytes);
    tried.results.push_back(trial_of_person(request.user, person));
  }
  if (outside.provider) {
    const std::vector<TrialResult> more = outside.provider->probe();
    tried.results.insert(tried.results.end(), more.begin(), more.end());
  }
  return tried;
}

}  // namespace

void LogInTrials::on(const Envelope& envelope, const TryLogIns& request) {
  if (!live_.exist()) {
    return head_.service.refuse(envelope, {Code::invalid, "this head stores no settings"});
  }
  // A client repeats a request that takes long, and a directory counts wrong passwords.
  const bool runs = asker_.has_value();
  if (runs && (asker_->header.from != envelope.header.from ||
               asker_->header.request != envelope.header.request)) {
    return head_.service.refuse(envelope,
                                {Code::busy, "another test of log-ins is under way", {}, 500});
  }
  asker_ = origin_of(envelope);
  if (!runs) scope_.spawn(answer(request));
}

Task<void> LogInTrials::answer(TryLogIns request) {
  live_.refresh();
  const auto tried = std::make_shared<Result<LogInsTried>>(LogInsTried());
  const std::function<void()> work = [tried, request, catalog = head_.settings.catalog,
                                      values = live_.values()] {
    *tried = run_trial(*catalog, values, request);
  };
  const Result<void> ran = DFS_AWAIT(run(head_.bus, work));
  if (!ran) *tried = ran.error();
  const Envelope origin = std::move(*asker_);
  asker_.reset();
  head_.service.answer_with(origin, *tried);
}

}  // namespace dfs
