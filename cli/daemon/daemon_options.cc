// What settings of dfsd go together.
#include <algorithm>
#include <bit>

#include "actors/storage/directories.h"
#include "cli/daemon/daemon.h"
#include "cli/daemon/directory_classes.h"
#include "cli/daemon/server_options.h"
#include "cli/parsing/endpoints.h"
#include "messages/disk_classes.h"

namespace dfs::cli {

namespace {

constexpr size_t kHostBytesMax = 200;  // of an agent's, which is part of its address

Result<void> misuse(std::string text) {
  return Result<void>(Code::usage, std::move(text));
}

// `endpoint` must be tcp://HOST:PORT with a port in the range.
Result<void> check_endpoint(const std::string& flag, const std::string& endpoint, int port_min,
                            int port_max) {
  const int port = parse_endpoint(endpoint).port;
  if (port < port_min || port > port_max) {
    return misuse("--" + flag + " " + endpoint + " is not tcp://HOST:PORT with a port from " +
                  std::to_string(port_min) + " to " + std::to_string(port_max));
  }
  return {};
}

// What is told to others must be an address, not "all of this machine's".
Result<void> check_reachable(const DaemonOptions& options, const std::string& flag,
                             const std::string& endpoint) {
  if (!is_wildcard(endpoint) || !options.advertise.empty()) return {};
  return misuse(
      "--" + flag + " " + endpoint +
      " names no address that others could reach; give this machine's own, or --advertise");
}

// The port that `advertise` speaks of.
std::string first_endpoint(const DaemonOptions& options) {
  return options.listen.empty() ? options.raft_listen : options.listen;
}

Result<void> check_advertise(Role role, const DaemonOptions& options) {
  const Endpoint given = parse_address(options.advertise, 0);
  if (given.port < 0 || is_wildcard(given.text())) {
    return misuse("--advertise " + options.advertise +
                  " is not HOST or HOST:PORT with an address that others reach");
  }
  if (given.port != 0 && parse_endpoint(first_endpoint(options)).port == 0) {
    return misuse("--advertise has a port, so --listen needs a fixed port too");
  }
  if (hosts_monitor(role) && announced(options, raft_endpoint(options)).empty()) {
    return misuse("--advertise " + options.advertise +
                  " leaves no room for the further ports of a head");
  }
  return {};
}

// The lock actor is heard twice a second, and an election of its heads must disturb nobody.
Result<void> check_ticket_trust(Duration trust) {
  if (trust == Duration::zero() || trust >= std::chrono::seconds(3)) return {};
  return misuse("--ticket-trust must be at least 3s, or 0s for as long as a ticket lasts");
}

Result<void> check_cluster_id(const std::string& flag, const std::string& id) {
  if (id.size() == 32 && id.find_first_not_of("0123456789abcdef") == std::string::npos) return {};
  return misuse("--" + flag + " " + id +
                " is not the id of a cluster, 32 hex digits; every storage node's directory has "
                "it in the file identity, as cluster=");
}

// `join` may stay in the settings of a head, and only an empty directory would use it.
Result<void> check_restore(const DaemonOptions& options) {
  const MonitorSettings& monitor = options.monitor;
  if (monitor.restore.empty() && monitor.restore_from.empty()) return {};
  const bool both = !monitor.restore.empty() && !monitor.restore_from.empty();
  if (both || options.bootstrap || !monitor.rebuild.empty()) {
    return misuse("give only one of --restore, --restore-from, --rebuild and --bootstrap");
  }
  return monitor.restore.empty() ? Result<void>() : check_cluster_id("restore", monitor.restore);
}

Result<void> check_raft(const DaemonOptions& options) {
  if (options.bootstrap && !options.join.empty()) {
    return misuse(
        "--bootstrap founds a new cluster and --join enters one that is there; give one of them");
  }
  if (!options.monitor.rebuild.empty()) {
    if (options.bootstrap || !options.join.empty()) {
      return misuse(
          "--rebuild founds a cluster anew that has lost all its heads; it goes with neither "
          "--bootstrap nor --join");
    }
    DFS_CHECK(check_cluster_id("rebuild", options.monitor.rebuild));
  }
  DFS_CHECK(check_restore(options));
  for (const auto& broker : options.join) {
    DFS_CHECK(check_endpoint("join", broker, 1, kPortMax - kBrokerPorts + 1));
    if (broker == options.listen) {
      return misuse("--join " + broker + " is this head itself; name brokers of the other heads");
    }
  }
  const std::string endpoint = raft_endpoint(options);
  if (endpoint.empty()) {
    return misuse("--listen " + options.listen +
                  " leaves no port above its three for the other heads; give --raft-listen");
  }
  DFS_CHECK(check_endpoint("raft-listen", endpoint, 1, kPortMax));
  DFS_CHECK(check_reachable(options, "raft-listen", endpoint));
  const Endpoint raft = parse_endpoint(endpoint);
  const Endpoint broker = parse_endpoint(options.listen);
  if (raft.host == broker.host && raft.port >= broker.port &&
      raft.port < broker.port + kBrokerPorts) {
    return misuse("--raft-listen " + endpoint + " is one of the three ports that --listen takes");
  }
  if (options.monitor.replica.election_min < 3 * options.monitor.replica.heartbeat) {
    return misuse("--election-timeout must be at least three times --raft-heartbeat");
  }
  return {};
}

Result<void> check_lock(Role role, const DaemonOptions& options) {
  const std::string endpoint = lock_endpoint(options);
  if (endpoint.empty()) {
    return misuse("--listen " + options.listen +
                  " leaves no port above its four for the lock actors of other heads; give "
                  "--lock-listen");
  }
  DFS_CHECK(check_endpoint("lock-listen", endpoint, 1, kPortMax));
  DFS_CHECK(check_reachable(options, "lock-listen", endpoint));
  if (role != Role::head) return {};
  const Endpoint lock = parse_endpoint(endpoint);
  const Endpoint broker = parse_endpoint(options.listen);
  const bool in_broker = lock.host == broker.host && lock.port >= broker.port &&
                         lock.port < broker.port + kBrokerPorts;
  if (in_broker || endpoint == raft_endpoint(options)) {
    return misuse("--lock-listen " + endpoint + " is a port that --listen or --raft-listen takes");
  }
  return {};
}

Result<void> check_monitor(const DaemonOptions& options) {
  DFS_CHECK(check_raft(options));
  const MonitorSettings& monitor = options.monitor;
  DFS_CHECK(check_ticket_trust(monitor.ticket_trust));
  if (monitor.ticket_trust > Duration::zero() &&
      monitor.ticket_trust < 4 * monitor.replica.election_min) {
    return misuse(
        "--ticket-trust must be at least four of --election-timeout, or users would notice every "
        "election");
  }
  if (monitor.min_copies > monitor.replicas) {
    return misuse("--min-copies must not be more than --replicas");
  }
  if (!std::has_single_bit(monitor.groups) || monitor.groups > kBatchMax) {
    return misuse("--groups must be a power of two, at most 4096");
  }
  return check_policies(monitor);
}

Result<void> check_storage(const DaemonOptions& options) {
  DFS_CHECK(check_reachable(options, "listen", options.listen));
  DFS_CHECK(check_endpoint("listen", options.listen, 0, kPortMax));
  DFS_CHECK(check_ticket_trust(options.storage.ticket_trust));
  if (options.directories.size() > storage::kDirectoriesMax) {
    return misuse("a storage node has at most 16 --data directories");
  }
  for (const std::string& directory : options.directories) {
    if (std::count(options.directories.begin(), options.directories.end(), directory) > 1) {
      return misuse("--data " + directory + " is given twice");
    }
  }
  return check_class_choices(options.classes, options.directories);
}

}  // namespace

const char* name_of(Role role) {
  switch (role) {
    case Role::head:
      return "head";
    case Role::broker:
      return "broker";
    case Role::monitor:
      return "monitor";
    case Role::lock:
      return "lock";
    case Role::storage:
      return "storage";
    case Role::agent:
      return "agent";
    case Role::gateway:
      return "gateway";
    case Role::server:
      return "server";
  }
  return "unknown";
}

namespace {

Result<void> check_agent(const DaemonOptions& options) {
  DFS_CHECK(check_reachable(options, "listen", options.listen));
  DFS_CHECK(check_endpoint("listen", options.listen, 0, kPortMax));
  const std::string& host = options.agent.host;
  if (host.empty()) return misuse("--host must not be empty");
  if (host.size() > kHostBytesMax) return misuse("--host is longer than 200 bytes");
  const std::string& disk_class = options.agent.disk_class;
  if (const char* why = bad_class(disk_class); why != nullptr && !disk_class.empty()) {
    return misuse("--class " + disk_class + ": " + why);
  }
  return {};
}

Result<void> check_gateway(const DaemonOptions& options) {
  const size_t colon = options.listen.rfind(':');
  if (colon == std::string::npos || colon == 0 || colon + 1 == options.listen.size()) {
    return misuse("--listen " + options.listen + " is not HOST:PORT");
  }
  const std::string& redirect = options.redirect_listen;
  if (redirect != "auto" && redirect != "off" && redirect.find(':') == std::string::npos) {
    return misuse("--redirect-listen " + redirect + " is not HOST:PORT, auto or off");
  }
  if (options.tls_certificate.empty() != options.tls_key.empty()) {
    return misuse("--tls-certificate and --tls-key go together");
  }
  if (const char* why = bad_path(options.s3.root)) return misuse(std::string("--s3-root: ") + why);
  DFS_CHECK(check_s3_url(options.s3.url));
  if (options.s3.listen.empty() && !options.webhooks.urls.empty()) {
    return misuse("--s3-webhook needs --s3-listen");
  }
  if (!options.s3.listen.empty() && options.s3.ticket.empty() &&
      !options.security_options.insecure) {
    return misuse("--s3-listen needs --s3-ticket; make one with: dfsctl token create --gateway");
  }
  return {};
}

}  // namespace

Result<void> check_policies(const MonitorSettings& monitor) {
  if (monitor.archive.patience < std::chrono::seconds(3)) {
    return misuse("--archive-patience must be at least 3s");
  }
  if (monitor.block_bytes % kPartBytes != 0) {
    return misuse("--block-size must be a multiple of 1M");
  }
  if (monitor.down_after < 2 * monitor.heartbeat_period) {
    return misuse("--down-after must be at least two heartbeats, or live nodes would be given up");
  }
  return {};
}

Result<void> check_s3_url(const std::string& url) {
  const char* const why = url.empty() ? nullptr : gateway::s3::bad_url(url);
  return why == nullptr ? Result<void>() : misuse(std::string("--s3-url: ") + why);
}

Result<void> check_options(Role role, const DaemonOptions& options) {
  if (role == Role::server) return check_server_options(options);
  const bool has_data =
      role == Role::storage ? !options.directories.empty() : !options.data.empty();
  if (role != Role::broker && role != Role::gateway && !has_data) {
    if (role == Role::agent)
      return misuse("--dir DIR is missing: where its nodes get their folders");
    return misuse("--data DIR is missing: the directory where this " + std::string(name_of(role)) +
                  " keeps what must survive");
  }
  const int broker_port_max = kPortMax - kBrokerPorts + 1;
  if (hosts_broker(role)) DFS_CHECK(check_endpoint("listen", options.listen, 1, broker_port_max));
  if (role == Role::head) DFS_CHECK(check_reachable(options, "listen", options.listen));
  if (role != Role::broker && role != Role::head && options.brokers.empty()) {
    return misuse("--broker tcp://HOST:PORT is missing");
  }
  for (const auto& broker : options.brokers) {
    DFS_CHECK(check_endpoint("broker", broker, 1, broker_port_max));
  }
  if (!options.advertise.empty()) DFS_CHECK(check_advertise(role, options));
  if (hosts_monitor(role)) DFS_CHECK(check_monitor(options));
  if (hosts_lock(role)) DFS_CHECK(check_lock(role, options));
  if (role == Role::storage) DFS_CHECK(check_storage(options));
  if (role == Role::agent) DFS_CHECK(check_agent(options));
  if (role == Role::gateway) DFS_CHECK(check_gateway(options));
  return {};
}

std::string raft_endpoint(const DaemonOptions& options) {
  return options.raft_listen.empty() ? raft_endpoint_of(options.listen) : options.raft_listen;
}

std::string lock_endpoint(const DaemonOptions& options) {
  return options.lock_listen.empty() ? lock_endpoint_of(raft_endpoint(options))
                                     : options.lock_listen;
}

std::string announced(const DaemonOptions& options, const std::string& endpoint) {
  if (options.advertise.empty()) return endpoint;
  const Endpoint given = parse_address(options.advertise, 0);
  const std::string moved = Endpoint{given.host, parse_endpoint(endpoint).port}.text();
  if (given.port == 0) return moved;
  return endpoint_after(moved, given.port - parse_endpoint(first_endpoint(options)).port);
}

}  // namespace dfs::cli
