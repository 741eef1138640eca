#include "cli/daemon/server_options.h"

#include <algorithm>
#include <filesystem>

#include "cli/parsing/endpoints.h"

namespace dfs::cli {

std::vector<std::string> other_servers(const DaemonOptions& server) {
  constexpr int kUsualPort = 7000;
  std::vector<std::string> brokers;
  brokers.reserve(server.server.others.size());
  for (const std::string& other : server.server.others)
    brokers.push_back(parse_address(other, kUsualPort).text());
  return brokers;
}

bool restores(const DaemonOptions& server) {
  return !server.monitor.restore.empty() || !server.monitor.restore_from.empty();
}

bool is_cluster_id(const std::string& text) {
  return text.size() == 32 && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

Result<void> check_join_given(const Settings& settings, const DaemonOptions& server) {
  const auto is_given = [&](const char* name) { return settings.source_of(name) != "default"; };
  // A file of --print-config names every setting, also the empty ones.
  const bool names_all = is_given("restore") && server.monitor.restore.empty();
  if (!is_given("join") || !server.server.join.empty() || names_all) return {};
  if (server.server.found == "yes" || server.server.from_vault.is_given()) return {};
  const auto is_member = [](const std::string& directory) {
    std::error_code unknown;
    return std::filesystem::exists(directory + kServerStateFile, unknown);
  };
  if (std::ranges::any_of(server.directories, is_member)) return {};
  return {Code::usage, "join is empty (" + settings.source_of("join") +
                           "); give an invitation of dfsctl cluster invite. For a new cluster, "
                           "leave join out"};
}

DaemonOptions head_options(const DaemonOptions& server, const std::string& home) {
  DaemonOptions head = server;
  head.data = home + server::kHeadFolder;
  head.security_options = {.keys = home + server::kKeysFolder,
                           .admit = server.security_options.admit};
  head.monitor.replicas = 1;
  head.monitor.grows = true;
  head.monitor.probe_log_after = 5 * server.server.probe_period;
  head.may_have_former_locks = false;
  head.join = known_brokers(server.brokers, {}, announced(server, server.listen));
  // A head that restores must hear that others of its cluster still run.
  head.brokers = restores(server) ? head.join : std::vector<std::string>();
  return head;
}

DaemonOptions node_options(const DaemonOptions& server) {
  DaemonOptions node = server;
  node.listen = endpoint_after(server.listen, kServerPorts - 1);
  node.advertise = announced(server, node.listen);
  node.storage.disk_trial_period = server.server.probe_period;
  node.storage.ticket_trust = server.monitor.ticket_trust;
  for (std::string& directory : node.directories) directory += server::kNodeFolder;
  return node;
}

DaemonOptions gateway_options(const DaemonOptions& server) {
  DaemonOptions gateway = server;
  gateway.listen = server.server.console_listen;
  gateway.advertise.clear();
  gateway.security_options.data_encryption = false;
  return gateway;
}

Result<void> check_server_options(const DaemonOptions& server) {
  if (server.directories.empty()) {
    return {Code::usage, "--data DIR is missing: the directory where this server keeps everything"};
  }
  // The server finds these by itself when it starts.
  DaemonOptions whole = server;
  if (whole.advertise.empty()) whole.advertise = "localhost";
  if (whole.s3.ticket.empty()) whole.s3.ticket = "of the server";
  const int port = parse_endpoint(whole.listen).port;
  if (port < 1 || port > kPortMax - kServerPorts + 1) {
    return {Code::usage,
            "--listen " + whole.listen + " is not tcp://HOST:PORT with a port from 1 to 65530"};
  }
  for (const std::string& other : other_servers(server)) {
    if (parse_endpoint(other).port < 1 ||
        server::broker_beside(endpoint_after(other, kServerPorts - 1)) != other)
      return {Code::usage,
              "--broker takes HOST or HOST:PORT of a server, with the port of its listen"};
  }
  if (!server.monitor.rebuild.empty() && (restores(server) || !server.server.join.empty()))
    return {Code::usage, "--rebuild goes without --restore, --restore-from and --join"};
  const FromVaultOptions& vault = server.server.from_vault;
  const bool has_other_origin = restores(server) || !server.monitor.rebuild.empty() ||
                                !server.server.join.empty() || server.server.found == "yes";
  if (vault.is_given() && has_other_origin) {
    return {
        Code::usage,
        "--from-vault goes without --join, --found yes, --restore, --restore-from and --rebuild"};
  }
  const std::string texts = vault.passphrase_file + vault.at + vault.timeline + vault.key_file +
                            vault.address + vault.endpoint + vault.region + vault.ca_file +
                            vault.proxy;
  if (!vault.is_given() && (vault.rehearse || !texts.empty())) {
    return {Code::usage,
            "--rehearse, --at, --passphrase-file and the flags --vault-… need --from-vault KIT"};
  }
  whole.monitor.restore = whole.monitor.restore_from = whole.monitor.rebuild = "";
  whole.brokers.clear();
  DFS_CHECK(check_options(Role::head, head_options(whole, whole.directories.front())));
  if (announced(whole, endpoint_after(whole.listen, kServerPorts - 1)).empty()) {
    return {Code::usage, "--advertise " + whole.advertise + " leaves no room for six ports"};
  }
  if (!whole.server.console_listen.contains(':')) {
    return {Code::usage, "--console-listen " + whole.server.console_listen + " is not HOST:PORT"};
  }
  whole.brokers = {whole.listen};
  DFS_CHECK(check_options(Role::storage, node_options(whole)));
  return check_options(Role::gateway, gateway_options(whole));
}

}  // namespace dfs::cli
