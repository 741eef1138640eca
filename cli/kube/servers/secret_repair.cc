#include "cli/kube/servers/secret_repair.h"

#include "broker/log.h"
#include "cli/kube/common/credentials.h"
#include "cli/local/security_options.h"

namespace dfs::kube {

Result<void> SecretRepair::run() {
  DFS_VALUE(const auto driver, read(release_.driver_secret()));
  DFS_VALUE(const auto servers, read(release_.servers_secret()));
  DFS_VALUE(const auto admin, read(release_.admin_secret()));
  if (driver && *driver != seen_driver_) known_.driver = seen_driver_ = *driver;
  if (servers && *servers != seen_servers_) known_.servers = seen_servers_ = *servers;
  known_.wants_admin = !admin;  // an administrator may have emptied that Secret on purpose
  if (admin) known_.admin.clear();
  DFS_CHECK(renew());
  // A Secret that the API refuses must not hold up the others.
  for (const Result<void>& written :
       {write(release_.driver_secret(), driver, known_.driver),
        write(release_.servers_secret(), servers, known_.servers),
        admin ? Result<void>() : write(release_.admin_secret(), admin, known_.admin)}) {
    if (!written) return written;
  }
  return {};
}

Result<std::optional<SecretData>> SecretRepair::read(const std::string& name) const {
  Result<SecretData> data = api_.secret(name);
  if (data) return std::optional(std::move(*data));
  if (data.code() != Code::not_found) return data.error();
  return std::optional<SecretData>();
}

Result<void> SecretRepair::renew() {
  DFS_VALUE(const auto security, cli::head_security({.keys = keys_}));
  DFS_VALUE(SessionSettings settings,
            session_settings({release_.brokers(), with_commas(security->cluster_keys), ""}));
  settings.security = security;
  settings.as_head = true;
  settings.finds_heads = false;
  Session session(std::move(settings));
  return session.run<void>(
      [&](Client& client) { return renew_secrets(client, root_, release_.brokers(), known_); });
}

Result<void> SecretRepair::write(const std::string& name, const std::optional<SecretData>& stored,
                                 const SecretData& wanted) const {
  if (stored == wanted) return {};
  DFS_CHECK(stored ? api_.replace_secret(name, wanted) : api_.create_secret(name, wanted));
  std::vector<std::string> changed;
  for (const auto& [key, value] : wanted) {
    if (!stored || !stored->contains(key) || stored->at(key) != value) changed.push_back(key);
  }
  log_event(Level::warn, "server", stored ? "a Secret is renewed" : "a lost Secret is made again",
            {{"name", name}, {"with", with_commas(changed)}});
  return {};
}

}  // namespace dfs::kube
