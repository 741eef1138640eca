#include "cli/daemon/head_catalog.h"

#include <algorithm>

#include "actors/accounts/outside/web_request.h"
#include "cli/daemon/start_gateway.h"
#include "cli/daemon/stored_options.h"

namespace dfs::cli {

namespace {

constexpr std::chrono::milliseconds kHealthPostMax = std::chrono::seconds(5);

// The URL may be secret, so no error shows it.
Result<void> check_hook_address(const std::string& setting, std::string url) {
  const size_t host = url.find("://") + 3;
  const size_t user = url.rfind('@', url.find('/', host));
  if (user != url.npos && user >= host) url.erase(host, user + 1 - host);
  const Result<lock::WebAddress> address = lock::parse_web_address(url);
  if (address) return {};
  if (address.code() == Code::unsupported) return address.error();
  return {Code::usage, "--" + setting + " is no address such as https://HOST/PATH"};
}

Result<void> expect_success(const lock::WebRequest& request) {
  DFS_VALUE(const lock::WebAnswer answer, lock::send_web_request(request));
  if (answer.status >= 200 && answer.status <= 299) return {};
  return {Code::unavailable, "the answer has the status " + std::to_string(answer.status)};
}

// The function keeps `files`.
Result<PostHealth> open_health_hook(const HealthHookOptions& hook,
                                    std::vector<std::shared_ptr<const MemoryFile>> files) {
  if (hook.url.empty()) {
    if (hook.token_file.empty() && hook.authorities.empty()) return PostHealth();
    return Error{Code::usage, "the token and the certificates of a webhook need --health-webhook"};
  }
  DFS_CHECK(check_hook_address("health-webhook", hook.url));
  DFS_CHECK(check_authorities("health-webhook-ca-file", hook.authorities));
  DFS_VALUE(std::string token, first_line_of_setting("health-webhook-token-file", hook.token_file));
  // A token of two words has its own scheme, as with s3-webhook-token.
  if (!token.empty() && !token.contains(' ')) token.insert(0, "Bearer ");
  const lock::WebRequest empty{hook.url, "", token, hook.authorities, kHealthPostMax, true};
  return PostHealth([empty, files = std::move(files)](const std::string& json) -> Result<void> {
    lock::WebRequest request = empty;
    request.form = json;
    return expect_success(request);
  });
}

Result<PostHealth> open_heartbeat(const std::string& url) {
  if (url.empty()) return PostHealth();
  DFS_CHECK(check_hook_address("health-heartbeat", url));
  return PostHealth([url](const std::string&) {
    return expect_success({.url = url, .timeout = kHealthPostMax});
  });
}

// A client reads its certificates again for each connection, so it must keep their files.
template <class Client>
void keep_files(std::shared_ptr<Client>& client, const StoredOptions& made) {
  if (!client) return;
  const auto both = std::make_shared<std::pair<std::shared_ptr<Client>, decltype(made.files)>>(
      client, made.files);
  client = std::shared_ptr<Client>(both, client.get());
}

HeadClients open_head_clients(StoredOptions made) {
  HeadClients clients;
  if (Result<lock::OutsideLogIns> outside = open_outside(made.options.outside)) {
    keep_files(outside->directory, made);
    keep_files(outside->provider, made);
    for (auto& [name, role] : outside->roles) keep_files(role.judge, made);
    clients.outside = std::move(*outside);
  } else {
    made.note(outside.error());
  }
  if (Result<PostHealth> post = open_health_hook(made.options.health_hook, made.files)) {
    clients.post_health = std::move(*post);
  } else {
    made.note(post.error());
  }
  if (Result<PostHealth> beat = open_heartbeat(made.options.health_hook.heartbeat_url)) {
    clients.send_heartbeat = std::move(*beat);
  } else {
    made.note(beat.error());
  }
  clients.troubles = std::move(made.troubles);
  return clients;
}

std::vector<std::string> head_troubles(const DaemonOptions& own, const SettingValues& stored) {
  StoredOptions made = with_stored(Role::head, own, stored);
  if (const Result<void> fits = check_policies(made.options.monitor); !fits)
    made.note(fits.error());
  return open_head_clients(std::move(made)).troubles;
}

std::vector<std::string> gateway_troubles(const SettingValues& stored) {
  StoredOptions made = with_stored(Role::gateway, default_options(Role::gateway), stored);
  const Result<gateway::Webhooks> webhooks = open_webhooks(made.options.webhooks);
  if (!webhooks) made.note(webhooks.error());
  for (const auto& [name, webhook] : webhooks ? *webhooks : gateway::Webhooks()) {
    const Result<void> good = check_hook_address("s3-webhook " + name, webhook.url);
    if (!good) made.note(good.error());
  }
  return std::move(made.troubles);
}

class HeadCatalog : public SettingCatalog {
 public:
  explicit HeadCatalog(const DaemonOptions& options)
      : options_(options),
        declared_(storable_settings()),
        own_(own_settings(Role::head, options)) {}

  const std::vector<SettingView>& declared() const override { return declared_; }
  const std::vector<OwnSetting>& own() const override { return own_; }

  std::vector<std::string> apply(const SettingValues& stored, MonitorSettings& monitor,
                                 LockSettings& lock) const override {
    return apply_stored(options_, stored, monitor, lock);
  }

  HeadClients open(const SettingValues& stored) const override {
    return open_head_clients(with_stored(Role::head, options_, stored));
  }

  // What was wrong before must not block a change of something else.
  Result<std::vector<CheckedSetting>> check(
      const SettingValues& stored, const std::vector<SettingChange>& changes) const override {
    SettingValues changed = stored;
    DFS_VALUE(std::vector<CheckedSetting> touched, change_stored(changed, changes));
    const std::vector<std::string> troubles = troubles_with(changed);
    if (troubles.empty()) return touched;
    const std::vector<std::string> before = troubles_with(stored);
    for (const std::string& trouble : troubles) {
      if (std::ranges::contains(before, trouble)) continue;
      const bool lacks_another = trouble.contains(" need");
      return Error{Code::usage, trouble + (lacks_another ? "; change them in one command" : "")};
    }
    return touched;
  }

 private:
  // A server that joins later has only the stored settings, so they must work alone too.
  std::vector<std::string> troubles_with(const SettingValues& stored) const {
    DaemonOptions of_new_server = default_options(Role::head);
    of_new_server.monitor.heartbeat_period = options_.monitor.heartbeat_period;
    std::vector<std::string> all = head_troubles(of_new_server, stored);
    for (const auto& more : {head_troubles(options_, stored), gateway_troubles(stored)}) {
      all.insert(all.end(), more.begin(), more.end());
    }
    return all;
  }

  const DaemonOptions options_;
  const std::vector<SettingView> declared_;
  const std::vector<OwnSetting> own_;
};

}  // namespace

Result<void> add_catalog(const DaemonOptions& options, MonitorSettings& settings) {
  DFS_VALUE(settings.post_health, open_health_hook(options.health_hook, {}));
  DFS_VALUE(settings.send_heartbeat, open_heartbeat(options.health_hook.heartbeat_url));
  settings.catalog = std::make_shared<HeadCatalog>(options);
  return {};
}

}  // namespace dfs::cli
