// The settings of dfsd: each with its name, limits and help. Defaults are those of the variables.
// deploy/manual/reference/settings.md is made of this.
#include <unistd.h>

#include <array>

#include "cli/daemon/daemon.h"
#include "messages/doors/packs.h"

namespace dfs::cli {

namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr uint32_t kNodesMax = 256;

std::string own_host_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

void add_broker_settings(Settings& settings, DaemonOptions& options) {
  settings.add("listen", options.listen,
               "tcp://HOST:PORT for requests; the next two ports carry news, in and out");
}

void add_consensus_addresses(Settings& settings, Role role, DaemonOptions& options) {
  const std::string derived = role == Role::head ? "; unless given, the port of listen + " : "";
  if (hosts_monitor(role)) {
    settings.add(
        "raft-listen", options.raft_listen,
        "tcp://HOST:PORT for the monitors of other heads" + (derived.empty() ? "" : derived + "3"));
  }
  if (hosts_lock(role)) {
    settings.add("lock-listen", options.lock_listen,
                 "tcp://HOST:PORT for other heads, while they take over the users and locks of an "
                 "earlier version" +
                     (derived.empty() ? "" : derived + "4"));
  }
}

void add_advertise(Settings& settings, DaemonOptions& options) {
  settings.add(
      "advertise", options.advertise,
      "HOST[:PORT] that other machines use, if it differs from listen; further ports follow PORT");
}

void add_archive_patience(Settings& settings, MonitorSettings& monitor) {
  settings.add_duration(
      "archive-patience", monitor.archive.patience,
      "an older archive makes health degraded, and nodes delete blocks without it");
  settings.storable();
}

void add_restore(Settings& settings, DaemonOptions& options) {
  settings.add(
      "restore", options.monitor.restore,
      "bring back the cluster with this id, after it lost its heads or their majority; a server "
      "also takes the copy of the keys; see dfsctl restore-heads");
  settings.add("restore-from", options.monitor.restore_from,
               "the same, from a file of dfsctl head backup");
  settings.add("rebuild", options.monitor.rebuild,
               "found the cluster with this id again, when no restore is possible; see dfsctl "
               "rebuild");
  settings.add("archive", options.archive,
               "keep the data of the heads on the storage nodes, so that a restore loses at most "
               "10 s while that archive is up to date");
  settings.alike();
  add_archive_patience(settings, options.monitor);
}

void add_membership(Settings& settings, DaemonOptions& options) {
  settings.add("bootstrap", options.bootstrap,
               "found a new cluster; only once, for the first head, with an empty data directory");
  settings.add("join", options.join,
               "brokers of the cluster that this head joins; later it looks there for heads whose "
               "addresses have changed (repeatable)");
  settings.add("greet", options.greet,
               "tell dfsctl connect the cluster's public key, on the port of listen + 4");
  add_restore(settings, options);
  settings.add_size("head-room", options.monitor.replica.room_bytes,
                    "with less free space on its disk a head takes only removals, and leads only "
                    "if no other can; 0: no such limit");
}

void add_founding(Settings& settings, Role role, DaemonOptions& options) {
  settings.group("A new cluster",
                 "The first head reads these when it founds the cluster. Later, `dfsctl pool set`, "
                 "`dfsctl node token --require` and `dfsctl user sign-up` change them.");
  if (hosts_monitor(role)) {
    MonitorSettings& monitor = options.monitor;
    settings.add("replicas", monitor.replicas, "copies of each block", {1, kReplicasMax});
    settings.add("min-copies", monitor.min_copies,
                 "copies that a write needs; 0: one less than replicas, at least 1");
    settings.add("groups", monitor.groups, "placement groups, a power of two up to 4096");
    settings.add_choice("node-join", options.node_join, {"auto", "open", "token"},
                        "who may add storage nodes; open: anybody; token: who has a token; auto: "
                        "token, but open with insecure");
    settings.add_choice("authentication", options.authentication, {"auto", "off", "required"},
                        "required: each request needs a ticket and each block a grant; off: "
                        "everybody is an administrator; auto: off only with insecure");
  }
  if (!hosts_lock(role)) return;
  settings.add_choice("sign-up", options.sign_up, {"open", "closed"},
                      "open: anybody may become a user");
  settings.add("first-password-file", options.first_password_file,
               "new file for the first password of the administrator; unless given, dfsd prints "
               "the password");
}

void add_users(Settings& settings, Role role, MonitorSettings& monitor, LockSettings& lock) {
  settings.group("Users and locks");
  if (hosts_lock(role)) {
    settings.add_duration("ticket-lasts", lock.ticket_lasts,
                          "a log-in is valid this long; clients renew it after half of the time",
                          {seconds(1)});
    settings.storable();
    settings.add_size("password-memory", lock.password_cost.memory_bytes,
                      "memory for the hash of a new password; with less, a thief of the heads' "
                      "disks can guess faster",
                      {1 << 20, 1 << 30});
    settings.storable();
  }
  if (hosts_monitor(role)) {
    settings.add_duration("ticket-trust", monitor.ticket_trust,
                          "a head that hears nothing about ended log-ins for this long refuses all "
                          "tickets; 0s: it trusts them; else at least 3s, and four times "
                          "election-timeout");
    settings.alike();
    settings.add_duration("grant-lasts", monitor.grant_lasts,
                          "a reader or writer may use one grant for blocks this long");
    settings.alike();
  }
  if (!hosts_lock(role)) return;
  settings.add_duration("lock-lease", lock.lock_lease,
                        "a client that is silent for this long loses its locks", {seconds(1)});
  settings.alike();
}

void add_repair(Settings& settings, MonitorSettings& monitor) {
  settings.group("Failures and repair");
  settings.add_duration("heartbeat", monitor.heartbeat_period, "storage nodes report this often",
                        {milliseconds(10)});
  settings.alike();
  settings.add_duration("check-interval", monitor.check_interval,
                        "the head checks these reports this often", {milliseconds(10)});
  settings.add_duration(
      "down-after", monitor.down_after,
      "a node that is silent for this long is down; at least two times heartbeat");
  settings.storable();
  settings.add_duration("repair-after", monitor.repair_after,
                        "when a node is down for this long, other nodes make new copies; 0s: at "
                        "once");
  settings.storable();
  settings.add_duration("replace-head-after", monitor.replace_head_after,
                        "when the head of a server is silent for this long, a spare server takes "
                        "its place; 0s: never");
  settings.storable();
  settings.add("fills-per-node", monitor.fills_per_node,
               "groups that one node receives at the same time", {1, 64});
  settings.storable();
  settings.add_size("repair-rate", monitor.repair_bytes_per_second,
                    "bytes per second that one node receives for repairs; 0: no limit; dfsctl "
                    "tasks limit has priority");
  settings.storable();
  settings.add("balance-within", monitor.balance_percent,
               "data moves until no two nodes differ by more than this percentage; 0: only on "
               "dfsctl rebalance",
               {{}, 100});
  settings.storable();
  settings.add("groups-per-node", monitor.growth.groups_per_node,
               "from nine nodes on, a pool doubles its groups until each node has so many; 0: "
               "never",
               {{}, 100});
  settings.storable();
  settings.add_duration("digest-period", monitor.digest_period,
                        "the nodes of a group compare their blocks this often; 0s: never");
  settings.storable();
}

void add_history(Settings& settings, MonitorSettings& monitor) {
  settings.group("History and uploads");
  settings.add_duration("history-retention", monitor.history_retention,
                        "old versions and deleted files stay readable this long");
  settings.storable();
  settings.add_duration("lifecycle-day", monitor.lifecycle_day,
                        "a day in the lifecycle rules of all buckets; shorten it only for tests");
  settings.alike();
  settings.add("history-yields-below", monitor.yield_percent,
               "with less free space on the nodes, in percent, the oldest versions go earlier, but "
               "none of a snapshot; 0: never",
               {{}, 90});
  settings.storable();
  settings.add("events-kept", monitor.events_entries_max,
               "number of changes whose events stay readable", {1});
  settings.storable();
  settings.add_duration("events-kept-for", monitor.events_kept_for,
                        "events that are older go earlier", {seconds(1)});
  settings.storable();
  settings.add_duration("mount-lease", monitor.mount_lease,
                        "a mount loses its locks when it is silent for this long");
  settings.alike();
  settings.add("packs", monitor.packs,
               "a new cluster stores small files in packs; for an older one see dfsctl packs on");
  settings.add_duration("pack-after", monitor.pack_after,
                        "the heads keep a small file for this long; then it moves into a pack");
  settings.storable();
  settings.add_size("resident-max", monitor.resident_bytes_max,
                    "the heads keep this much in files of up to 4 KiB; beyond it, the oldest move "
                    "into packs");
  settings.storable();
  settings.add_size("unpacked-max", monitor.unpacked_bytes_max,
                    "writers of small files wait while the heads hold this much that is not packed",
                    {kPackBytesMax});
  settings.storable();
  settings.add_duration("upload-lease", monitor.upload_lease,
                        "an upload ends when its writer is silent for this long; the same on every "
                        "head",
                        {seconds(1)});
  settings.alike();
  settings.add_duration("object-retention", monitor.object_retention,
                        "heads remember each dead object one by one for this long");
  settings.storable();
  settings.add_size("block-size", monitor.block_bytes,
                    "block size when the writer chooses none; a multiple of 1M",
                    {kBlockBytesMin, kBlockBytesMax});
  settings.storable();
}

void add_health(Settings& settings, MonitorSettings& monitor) {
  constexpr Duration kMonth = std::chrono::hours(30 * 24);
  settings.group("Health", "[Monitoring](../operate/monitoring.md#health) has examples.");
  settings.add_duration("unreachable-after", monitor.unreachable_after,
                        "a node that does not answer, or a silent gateway, makes the health "
                        "degraded after this time, but not before down-after",
                        {seconds(2), kMonth});
  settings.storable();
  settings.add_duration("forget-gateway-after", monitor.forget_gateway_after,
                        "a silent gateway keeps the health degraded for this long", {{}, kMonth});
  settings.storable();
  settings.add_duration(
      "health-webhook-delay", monitor.health_delay,
      "a change of the health must last this long before a head calls the webhook", {{}, kMonth});
  settings.storable();
}

void add_health_hook(Settings& settings, HealthHookOptions& hook) {
  settings.add("health-webhook", hook.url, "a head posts each change of the health to this URL");
  settings.storable(Stored::address);
  settings.add("health-webhook-token-file", hook.token_file, "file with the token that it wants");
  settings.storable(Stored::secret);
  settings.add("health-webhook-ca-file", hook.authorities,
               "trust these certificates for it, and not those of the system");
  settings.storable(Stored::certificates);
  settings.add("health-heartbeat", hook.heartbeat_url,
               "the leader gets this URL each minute while all is well");
  settings.storable(Stored::address);
}

void add_consensus(Settings& settings, ReplicaSettings& replica) {
  settings.group("Consensus");
  settings.add_duration("raft-heartbeat", replica.heartbeat,
                        "the leading head contacts the others this often", {milliseconds(10)});
  settings.alike();
  settings.add_duration("election-timeout", replica.election_min,
                        "another head wants to lead after a silence of one to two times this; at "
                        "least three times raft-heartbeat");
  settings.alike();
  settings.add_size("raft-log-kept", replica.log_bytes_kept,
                    "log that heads keep for others that were away; one that missed more gets a "
                    "snapshot",
                    {4 << 20});
}

void add_memory(Settings& settings, DaemonOptions& options) {
  settings.group("Memory");
  settings.add_size("table-memory", options.table_memory,
                    "cache and write buffers for names and small files; the rest stays on the disk",
                    {8 << 20, uint64_t{64} << 30});
}

void add_table_scrub(Settings& settings, DaemonOptions& options) {
  settings.group("Scrub of the table");
  settings.add_duration(
      "scrub-period", options.table_scrub_period,
      "the head reads and checks its table at each start, and again after this time", {seconds(1)});
  settings.add_size("scrub-rate", options.table_scrub_rate,
                    "bytes per second for that; 0: no limit");
}

void add_node_identity(Settings& settings, DaemonOptions& options) {
  settings.add("join-token", options.join_token,
               "TOKEN or @FILE, from dfsctl node token; for the first start, and after a rebuild");
  settings.add("host", options.storage.host,
               "the machine; copies of a block go to different ones while there are enough");
  settings.default_in_words("the host name");
}

void add_storage_settings(Settings& settings, Role role, DaemonOptions& options) {
  StorageSettings& storage = options.storage;
  settings.add("rack", storage.rack, "the rack, likewise");
  settings.add("class", options.classes,
               "CLASS of all data directories, or DIR=CLASS (repeatable); a pool may name one");
  settings.default_in_words("ssd, hdd or other, by the device");
  settings.add_size("capacity", storage.capacity_bytes,
                    "space to use, in equal parts per directory; 0: all");
  settings.add("full-percent", storage.full_percent,
               "from this use on, the node accepts no new blocks", {1, 100});
  settings.add_size("segment-size", storage.segment_bytes,
                    "largest size of a file that contains blocks", {2 * kBlockBytesMax});
  settings.add("workers", options.workers, "threads for the work of each disk", {1, 64});
  settings.add_duration("reclaim-period", storage.reclaim_period,
                        "the node checks its new blocks, and 1000 old ones, this often",
                        {milliseconds(100)});
  settings.add_duration("reclaim-grace", storage.reclaim_grace,
                        "its periodic search skips undamaged blocks that are younger");
  settings.add_duration("reuse-period", storage.reuse_period,
                        "the node keeps up to two segments of deleted blocks this long, to "
                        "overwrite them; 0s: it frees them at once");
  settings.add_duration("scrub-period", storage.scrub_period,
                        "the node reads and checks all blocks once in this time", {seconds(1)});
  settings.add_size("scrub-rate", storage.scrub_bytes_per_second,
                    "bytes per second for that; 0: no limit");
  if (role != Role::server) {  // there the head has a setting of this name
    settings.add_duration("ticket-trust", storage.ticket_trust,
                          "a node that hears nothing about ended log-ins for this long serves no "
                          "users; 0s: it does; else at least 3s");
  }
  settings.add("data-encryption", options.security_options.data_encryption,
               "encrypt blocks on the network; costs more than half of the throughput");
}

void add_agent_settings(Settings& settings, DaemonOptions& options) {
  settings.add("host", options.agent.host, "name of the agent, and host of its nodes");
  settings.default_in_words("the host name");
  settings.add("rack", options.agent.rack, "rack of its nodes");
  settings.add("class", options.agent.disk_class, "class of the disks of its new nodes");
  settings.default_in_words("ssd, hdd or other, by the device");
  settings.add("nodes-max", options.agent.nodes_max, "most storage nodes on this machine",
               {1, kNodesMax});
  settings.add("storage-config", options.storage_config,
               "file with further settings for new nodes; the agent copies it");
}

void add_gateway_settings(Settings& settings, DaemonOptions& options) {
  settings.add("tls-certificate", options.tls_certificate,
               "PEM file with the certificate and its chain; with it, the gateway speaks HTTPS");
  settings.add("tls-key", options.tls_key, "PEM file with the key of the certificate");
  settings.add("redirect-listen", options.redirect_listen,
               "HOST:PORT that redirects to the console, or off; auto: port 80 beside port 443");
  settings.add("trusted-proxy", options.http.proxies.trusted,
               "IP address or network of a reverse proxy whose X-Forwarded headers count "
               "(repeatable)");
  settings.add("path-prefix", options.http.proxies.path_prefix,
               "the sub-path under which a proxy serves the gateway, such as /files");
  settings.add("connections-max", options.http.connections_max,
               "most connections at a time on each port; further ones wait", {1});
  settings.add("gateway-threads", options.gateway_threads,
               "threads that serve HTTP; 0: one for each core, up to 16", {0, 64});
  settings.add_duration("idle-timeout", options.http.idle_timeout,
                        "a connection without traffic ends after this time", {seconds(1)});
  settings.add("console", options.console,
               "directory with the files of the web console, for its developers; the gateway reads "
               "them again for each request");
  settings.add("spread-reads", options.spread_reads, "let all heads answer reads, in turn");
  settings.add_size("hot-memory", options.hot_memory,
                    "memory for files of up to 4 MiB that are read often; 0 keeps none");
  gateway::s3::Settings& s3 = options.s3;
  settings.add("s3-listen", s3.listen, "HOST:PORT for S3 clients; without it, S3 is off");
  settings.add("s3-ticket", s3.ticket,
               "the output of dfsctl token create --gateway, or @FILE with it");
  settings.add("s3-root", s3.root, "the directory that holds the buckets");
  settings.add("s3-domain", s3.domain, "also serve each bucket at the host BUCKET.DOMAIN");
  settings.storable();
  settings.add("s3-url", s3.url,
               "the address of S3 that the console tells users, as behind a proxy");
  settings.storable();
  settings.add("s3-public", s3.may_be_public, "let owners open their buckets to everybody");
  settings.storable();
  settings.add("s3-cors", s3.cors, "origins whose pages may use S3, or * for all (repeatable)");
  settings.storable();
  settings.add("s3-access-log", s3.access_log, "log a line for each S3 request");
  settings.storable();
  settings.add("s3-webhook", options.webhooks.urls,
               "NAME=URL: a target for the events of buckets (repeatable)");
  settings.storable_by_name(Stored::address);
  settings.add("s3-webhook-token", options.webhooks.tokens,
               "NAME=@FILE: the token that this webhook wants (repeatable)");
  settings.storable_by_name(Stored::secret);
  settings.add("s3-webhook-ca", options.webhooks.authorities,
               "PEM file with the authorities of https webhooks; without it, those of the system");
  settings.storable(Stored::certificates);
}

void add_common_settings(Settings& settings, DaemonOptions& options) {
  settings.group("Process and log");
  settings.add("log-level", options.log_level,
               "debug, info, warn, error or off; also per module: warn,monitor=debug");
  settings.add("log-file", options.log_file, "write the log to this file instead of stderr");
  settings.add_size("log-size", options.log_size, "rotate the log file at this size");
  settings.add("log-count", options.log_count, "rotated log files to keep");
  settings.add("pid-file", options.pid_file,
               "write the process id to this file at the start; delete the file at the end");
  settings.add("ready-file", options.ready_file,
               "write this file when the daemon is ready; delete it at the end");
}

void add_server_settings(Settings& settings, DaemonOptions& options) {
  ServerOptions& server = options.server;
  settings.add("data", options.directories,
               "data directories, one per disk, up to 16; the head uses the first");
  settings.take_several_words();
  settings.add("join", server.join,
               "INVITATION or @FILE; without it, the first start founds a new cluster");
  settings.secret();
  settings.add_choice("found", server.found, {"auto", "yes", "no"},
                      "whether empty directories found a cluster; auto: unless the machines of "
                      "another cluster call this address");
  settings.add(
      "replace", server.replaces,
      "a new server takes the place of a lost one that had its address, once that loses nothing");
  settings.add("broker", server.others,
               "HOST[:PORT] of other servers, if they have new addresses (repeatable)");
  settings.add(
      "former-key", server.former_key,
      "the public key of heads that were restored with keys from before a change; it counts once");
  FromVaultOptions& vault = server.from_vault;
  settings.add("from-vault", vault.kit,
               "bring a cluster back from its vault; this is the kit of dfsctl vault add");
  settings.add("passphrase-file", vault.passphrase_file, "for that kit; without it, dfsd asks");
  settings.add("at", vault.at,
               "restore the vault as it was at this time, and not its newest point");
  settings.add(
      "rehearse", vault.rehearse,
      "restore a copy for a drill; it has its own identity, and never writes to the vault");
  settings.add("vault-timeline", vault.timeline,
               "restore a point of the timeline with this number");
  settings.add("vault-key-file", vault.key_file, "another key for the bucket than the kit has");
  settings.add("vault-address", vault.address, "another s3://BUCKET/PREFIX than the kit has");
  settings.add("vault-endpoint", vault.endpoint, "another URL of the S3 server than the kit has");
  settings.add("vault-region", vault.region, "another region of the bucket than the kit has");
  settings.add("vault-proxy", vault.proxy, "another proxy than the kit has, or none");
  settings.secret();
  settings.add("vault-ca-file", vault.ca_file,
               "another authority of the endpoint than the kit has");
  settings.add("once", server.once, "the folder in which dfsd setup leaves flags for one start");
  settings.add("listen", options.listen,
               "tcp://HOST:PORT; the server takes this port and the next five");
  add_advertise(settings, options);
  settings.default_in_words("the address of this machine");
  settings.add("console-listen", server.console_listen, "HOST:PORT for browsers, REST and WebDAV");
  settings.add("tls", server.wants_tls,
               "turn on HTTPS for all servers, as dfsctl tls on does; dfsctl tls off wins over it");
  settings.add("host", options.storage.host, "the machine; copies of a block go to different ones");
  settings.default_in_words("NAME@ADDRESS");
  settings.add_duration("probe-period", server.probe_period,
                        "between two probes of its disks and its doors",
                        {seconds(1), std::chrono::hours(24)});
  settings.add("client-config", server.client_config,
               "the file in which it keeps the settings for dfsctl");
  settings.default_in_words("where dfsctl looks");
  settings.add(
      "welcome-file", server.welcome_file,
      "write the password and the keys of a new cluster to this file, and do not print them");
  settings.add("invitation-file", server.invitation_file,
               "also write the first invitation to this file");
  settings.add("secrets-dir", server.secrets_directory,
               "for scripts: also write the files password, access-key and secret-key of a new "
               "cluster there");
  settings.group("Its gateway");
  add_gateway_settings(settings, options);
  settings.group("Its storage node");
  add_storage_settings(settings, Role::server, options);
  settings.group("Its head");
  add_admitted_agents(settings, options.security_options);
  add_restore(settings, options);
  add_users(settings, Role::head, options.monitor, options.lock);
  add_outside_settings(settings, options.outside);
  add_repair(settings, options.monitor);
  add_history(settings, options.monitor);
  add_health(settings, options.monitor);
  add_health_hook(settings, options.health_hook);
  add_consensus(settings, options.monitor.replica);
  add_memory(settings, options);
  add_common_settings(settings, options);
}

}  // namespace

DaemonOptions default_options(Role role) {
  DaemonOptions options;
  options.monitor.replica.room_bytes = 128ull << 20;
  options.monitor.unreachable_after = seconds(10);
  options.monitor.keeps_trends = true;
  options.storage.probes = true;
  if (hosts_broker(role)) options.listen = "tcp://127.0.0.1:7000";
  if (role == Role::storage || role == Role::agent) options.listen = "tcp://127.0.0.1:0";
  if (!hosts_broker(role)) options.brokers = {"tcp://127.0.0.1:7000"};
  if (role == Role::monitor) options.raft_listen = "tcp://127.0.0.1:7003";
  if (role == Role::lock) options.lock_listen = "tcp://127.0.0.1:7004";
  options.storage.host = options.agent.host = own_host_name();
  if (role == Role::gateway) options.listen = options.http.listen;
  if (role == Role::server) {
    options.listen = "tcp://0.0.0.0:7000";
    options.server.console_listen = "0.0.0.0:8080";
    options.s3.listen = "0.0.0.0:9000";
    options.log_level = "warn";
    options.storage.host.clear();
    options.brokers.clear();
  }
  return options;
}

void add_head_policies(Settings& settings, MonitorSettings& monitor, LockSettings& lock) {
  add_archive_patience(settings, monitor);
  add_users(settings, Role::head, monitor, lock);
  add_repair(settings, monitor);
  add_history(settings, monitor);
  add_health(settings, monitor);
}

void add_settings(Settings& settings, Role role, DaemonOptions& options) {
  if (role == Role::server) return add_server_settings(settings, options);
  if (hosts_broker(role)) add_broker_settings(settings, options);
  if (role == Role::gateway) {
    settings.add("listen", options.listen,
                 "HOST:PORT for browsers and HTTP clients; port 0: a free one");
    add_gateway_settings(settings, options);
  }
  if (role == Role::storage) {
    settings.add("listen", options.listen, "tcp://HOST:PORT for blocks; port 0: a free one");
    settings.add("data", options.directories,
                 "data directories, one per disk, up to 16 "
                 "(repeatable)");
  } else if (role == Role::agent) {
    settings.add(
        "listen", options.listen,
        "tcp://HOST:PORT for the blocks of the first node; each further node gets the next "
        "port; port 0: free ones");
    settings.add("dir", options.data, "each node gets a folder in this directory");
  }
  if (hosts_monitor(role) || role == Role::storage || role == Role::agent) {
    add_advertise(settings, options);
  }
  add_consensus_addresses(settings, role, options);
  if (role == Role::head) {
    settings.add("broker", options.brokers, "further brokers that clients may ask (repeatable)");
  } else if (role != Role::broker) {
    settings.add("broker", options.brokers, "brokers of the cluster (repeatable)");
  }
  if (hosts_monitor(role) || hosts_lock(role)) settings.add("data", options.data, "data directory");
  if (hosts_broker(role) || hosts_monitor(role)) {
    add_head_security(settings, options.security_options);
  } else {
    add_client_security(settings, options.security_options);
  }
  if (role == Role::storage) {
    add_node_identity(settings, options);
    add_storage_settings(settings, role, options);
  }
  if (role == Role::agent) add_agent_settings(settings, options);
  if (hosts_monitor(role)) add_membership(settings, options);
  if (hosts_monitor(role) || hosts_lock(role)) {
    add_founding(settings, role, options);
    add_users(settings, role, options.monitor, options.lock);
  }
  if (hosts_monitor(role)) {
    settings.add("s3-root", options.s3.root,
                 "as on the gateways; named policies open only the buckets there");
    add_outside_settings(settings, options.outside);
    add_repair(settings, options.monitor);
    add_history(settings, options.monitor);
    add_health(settings, options.monitor);
    add_health_hook(settings, options.health_hook);
    add_consensus(settings, options.monitor.replica);
    add_memory(settings, options);
    add_table_scrub(settings, options);
  }
  add_common_settings(settings, options);
}

}  // namespace dfs::cli
