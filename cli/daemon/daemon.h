// What dfsd can be told, and how each role starts.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/agent/agent.h"
#include "actors/gateway/events/webhooks.h"
#include "actors/gateway/gateway.h"
#include "actors/lock/former_lock.h"
#include "actors/monitor/monitor.h"
#include "actors/server/ports.h"
#include "actors/storage/storage.h"
#include "actors/table/rocks_table.h"
#include "broker/config.h"
#include "broker/head_book.h"
#include "cli/daemon/outside_settings.h"
#include "cli/daemon/vault_order.h"
#include "cli/local/security_options.h"

namespace dfs::cli {

enum class Role { head, broker, monitor, lock, storage, agent, gateway, server };
const char* name_of(Role role);
constexpr bool hosts_broker(Role role) {
  return role == Role::head || role == Role::broker;
}
constexpr bool hosts_monitor(Role role) {
  return role == Role::head || role == Role::monitor;
}
// Whose settings of users and locks count, or counted in an earlier version.
constexpr bool hosts_lock(Role role) {
  return hosts_monitor(role) || role == Role::lock;
}

// What only a server has. It takes all else from the settings of its roles.
struct ServerOptions {
  std::string join;                 // an invitation, or @FILE
  std::string found = "auto";       // or "yes", or "no"
  std::vector<std::string> others;  // new addresses of other servers, as people type them
  std::string once;                 // see one_time.h
  std::string console_listen;       // see default_options()
  std::string client_config;        // empty: see client_file_of()
  std::string welcome_file;         // empty: stdout
  std::string invitation_file;
  std::string secrets_directory;
  FromVaultOptions from_vault;
  std::string former_key;
  bool wants_tls = false;
  bool replaces = false;  // see GetServerDuty
  Duration probe_period = std::chrono::minutes(1);
};

struct HealthHookOptions {
  std::string url;
  std::string token_file;
  std::string authorities;  // a file; empty: those of the system
  std::string heartbeat_url;
};

inline MonitorSettings with_packs() {
  MonitorSettings settings;
  settings.packs = true;
  return settings;
}

// Most settings are fields of what the actors are told, which have their defaults.
struct DaemonOptions {
  // every role
  std::string log_level = "info";
  std::string log_file;
  uint64_t log_size = 16ull << 20;
  uint32_t log_count = 4;
  std::string pid_file;
  std::string ready_file;
  std::string listen;     // see default_options()
  std::string advertise;  // HOST[:PORT]; empty: the daemon announces `listen`
  std::vector<std::string> brokers;
  std::shared_ptr<HeadBook> heads;  // of a node, an agent or a gateway that is a daemon of its own
  std::string data;                 // but of a storage node
  std::map<std::string, std::string> sources;  // of the settings that Settings::marked() has

  // head and monitor
  MonitorSettings monitor = with_packs();
  uint64_t table_memory = kTableMemoryDefault;
  Duration table_scrub_period = kTableScrubPeriodDefault;
  uint64_t table_scrub_rate = kTableScrubRateDefault;
  bool bootstrap = false;
  bool archive = true;
  bool greet = false;
  bool may_have_former_locks = true;  // false: no earlier release can have made its directory
  std::vector<std::string> join;
  std::string raft_listen;  // empty: see raft_endpoint()
  std::string lock_listen;  // likewise, and of a lock actor by itself; see lock_endpoint()
  std::string node_join = "auto";
  std::string authentication = "auto";

  // head, monitor and lock
  LockSettings lock;
  std::string sign_up = "closed";
  std::string first_password_file;  // empty: stdout
  OutsideOptions outside;
  HealthHookOptions health_hook;

  // storage
  StorageSettings storage;
  std::vector<std::string> directories;
  std::vector<std::string> classes;  // see directory_classes.h
  uint32_t workers = 4;
  std::string join_token;  // or @FILE

  // agent
  AgentSettings agent;
  std::string storage_config;

  // gateway
  gateway::HttpSettings http;
  gateway::s3::Settings s3;
  gateway::WebhookOptions webhooks;
  std::string tls_certificate;
  std::string tls_key;
  std::string redirect_listen = "auto";  // or "off", or HOST:PORT
  std::string console;                   // a directory; empty: what is in the program
  bool spread_reads = false;
  uint64_t hot_memory = 64 << 20;
  uint32_t gateway_threads = 0;  // 0: see gateway_actors()

  ServerOptions server;

  // every role; see security_options.h
  SecurityOptions security_options = {};
  std::shared_ptr<Security> security = {};  // what follows from them; run_daemon() makes it
};

DaemonOptions default_options(Role role);

// Declares the settings that `role` knows.
void add_settings(Settings& settings, Role role, DaemonOptions& options);
// Those of a head that are fields of its actors. A running head binds them to its own fields, and
// gives those with the mark storable() their stored values.
void add_head_policies(Settings& settings, MonitorSettings& monitor, LockSettings& lock);

// `usage` with what is wrong and what would be right; whatever needs no look at the machine.
Result<void> check_options(Role role, const DaemonOptions& options);
Result<void> check_s3_url(const std::string& url);
// The part of that which concerns settings that the cluster can store.
Result<void> check_policies(const MonitorSettings& monitor);

// Where the other heads reach the monitor: --raft-listen, or three above the port of --listen.
// `options` must have passed check_options().
std::string raft_endpoint(const DaemonOptions& options);

// Where the other heads reach the lock actor: --lock-listen, or one above raft_endpoint().
std::string lock_endpoint(const DaemonOptions& options);

// What others use in place of `endpoint`, a port of this daemon. `advertise` replaces the host.
// With a port, it moves all ports by the distance from that of `listen`.
std::string announced(const DaemonOptions& options, const std::string& endpoint);

using server::known_brokers;

// Runs the role until SIGTERM and returns the exit status, with the reason on stderr unless it is
// 0: the first failure as exit_codes.h has it.
int run_daemon(Role role, DaemonOptions options);

}  // namespace dfs::cli
