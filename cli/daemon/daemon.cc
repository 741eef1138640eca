#include "cli/daemon/daemon.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <future>
#include <iostream>
#include <optional>

#include "actors/agent/posix_launcher.h"
#include "actors/client/session.h"
#include "actors/replica/identity.h"
#include "actors/storage/volumes.h"
#include "broker/own_program.h"
#include "broker/refusals.h"
#include "broker/runtime/broker.h"
#include "broker/runtime/process.h"
#include "broker/runtime/resolver.h"
#include "broker/text_file.h"
#include "broker/whole_file.h"
#include "cli/daemon/data_directory.h"
#include "cli/daemon/directory_classes.h"
#include "cli/daemon/examiner.h"
#include "cli/daemon/greeter.h"
#include "cli/daemon/head_catalog.h"
#include "cli/daemon/head_disk.h"
#include "cli/daemon/loopback_names.h"
#include "cli/daemon/marker.h"
#include "cli/daemon/mounts.h"
#include "cli/daemon/new_disk.h"
#include "cli/daemon/owners.h"
#include "cli/daemon/roles.h"
#include "cli/daemon/s3_bucket.h"
#include "cli/daemon/start_gateway.h"
#include "cli/local/key_copy.h"
#include "cli/parsing/endpoints.h"
#include "cli/parsing/exit_codes.h"
#include "messages/crypto/fence_proof.h"
#include "messages/users.h"

namespace dfs::cli {

namespace {

// A head that leads hands over before it stops, and its table may have much to write.
constexpr Duration kStopDeadline = std::chrono::seconds(8);
constexpr Duration kMonitorStopDeadline = std::chrono::seconds(5);
constexpr Duration kLockStopDeadline = std::chrono::seconds(2);

constexpr const char* kInproc = "inproc://broker";

Result<void> start_broker(Process& process, const DaemonOptions& options, bool inproc) {
  BrokerSettings settings;
  settings.listen = options.listen;
  if (inproc) settings.inproc = kInproc;
  settings.security = options.security;
  auto broker = std::make_unique<Broker>(process.context(), std::move(settings));
  if (!broker->ready()) return broker->ready().error();
  process.keep(std::move(broker));
  return {};
}

// What "auto" comes to: strict, unless all is insecure.
bool is_strict(const DaemonOptions& options, const std::string& choice, std::string_view strict) {
  return choice == strict || (choice == "auto" && options.security != nullptr);
}

// How often actors tell what they are asked for.
Duration counts_period(const DaemonOptions& options) {
  return 10 * options.monitor.heartbeat_period;
}

MonitorSettings monitor_settings(const DaemonOptions& options, const std::string& broker) {
  MonitorSettings settings = options.monitor;
  settings.directory = options.data;
  settings.found = options.bootstrap || !settings.rebuild.empty();
  settings.join = !options.join.empty();
  settings.broker = broker;
  settings.secure = options.security != nullptr;
  settings.socket_refusals = [security = options.security] {
    Refusals& refused = process_refusals();
    if (security) refused.excuse(*security->known);
    return SocketRefusals{refused.connections,  refused.floods, refused.requests,
                          refused.publications, refused.lost,   refused.early_connections};
  };
  settings.join_rule =
      is_strict(options, options.node_join, "token") ? JoinRule::token : JoinRule::open;
  settings.authentication = is_strict(options, options.authentication, "required")
                                ? Authentication::required
                                : Authentication::off;
  if (settings.secure) {
    settings.map_changed = [known = options.security->known](const ClusterMap& map) {
      learn_nodes(*known, map);
    };
  }
  // The log is cut by whole segments.
  ReplicaSettings& replica = settings.replica;
  replica.segment_bytes = std::min(replica.segment_bytes, replica.log_bytes_kept / 4);
  replica.election_max = 2 * replica.election_min;
  return settings;
}

// A cluster without sealing.key uses the key of its heads. When that changes, they write new bases.
void set_up_archive(const DaemonOptions& options, MonitorSettings& settings) {
  archive::Settings& archive = settings.archive;
  archive.kept = options.archive;
  archive.tells_nodes = true;
  archive.secret = settings.key_of_keys;
  if (archive.secret.empty() && options.security) archive.secret = options.security->own.secret_key;
  archive.open_table = [](const std::string& directory) {
    return open_rocks_table({directory, false, kTableMemoryDefault / 4});
  };
}

constexpr Duration kForeignDeadline = std::chrono::seconds(1);

// A head that has data belongs where it is. Told to join another cluster it must not start: whoever
// wants that has the wrong directory, or the wrong brokers. When nobody is there to be asked, as
// when a whole cluster starts again, all is well. Where there are keys those of another cluster let
// nobody in.
Result<void> check_cluster(const Identity& identity, const DaemonOptions& options) {
  if (options.join.empty() || options.security) return {};
  SessionSettings settings;
  settings.brokers = options.join;
  settings.pool_threads = 1;
  settings.finds_heads = false;
  settings.security = options.security;
  Session session(std::move(settings));
  const auto there = session.run<ClusterStatus>(
      [](Client& client) { return client.status(true, kForeignDeadline); });
  if (!there || there->cluster.empty() || there->cluster == identity.cluster) return {};
  return Result<void>(Code::invalid, options.data + " is that of head " +
                                         std::to_string(identity.member) + " of cluster " +
                                         identity.cluster + ", but --join leads to cluster " +
                                         there->cluster +
                                         "; start it without --join, or join with an empty "
                                         "directory");
}

// The only place that ever says it: whoever founds the cluster reads it here, or in the file.
void tell_first_password(const std::string& file, const std::string& password) {
  if (!file.empty()) {
    const auto written = write_secret_file(file, password + "\n");
    if (written) return;
    std::cerr << "dfsd: " << written.error().text << "; so the password is told here" << std::endl;
  }
  std::cout << "administrator: " << kAdminName << ", one-time password: " << password << std::endl;
}

LockSettings lock_settings(const DaemonOptions& options) {
  LockSettings settings = options.lock;
  settings.announce_period = options.monitor.heartbeat_period;
  settings.sign_up = options.sign_up == "open";
  settings.buckets_root = options.s3.root;
  if (!settings.founding)
    settings.founding = std::bind_front(tell_first_password, options.first_password_file);
  return settings;
}

std::string former_locks(const DaemonOptions& options) {
  return options.data + "/locks";
}

// `broker` and `brokers` as for the monitor.
Result<void> start_former_lock(Process& process, const DaemonOptions& options,
                               const std::string& broker, std::vector<std::string> brokers) {
  auto opened = open_data_directory(former_locks(options), "lock");
  if (!opened) return std::move(opened).error();
  auto& data = process.keep(std::make_unique<DataDirectory>(std::move(*opened)));
  const auto known =
      known_brokers(options.brokers, options.join, announced(options, options.listen));
  brokers.insert(brokers.end(), known.begin(), known.end());
  FormerLockSettings settings;
  settings.directory = former_locks(options) + "/log";
  settings.broker = broker;
  settings.identity = [&data, directory = options.data] {
    return load_identity(*data.disk, directory);
  };
  // Beside the directory of the locks, and not in it.
  const std::string founded = options.data + "/locks-founded";
  settings.was_founded = [&data, founded] { return data.disk->exists(founded); };
  settings.note_founded = [&data, founded] {
    return write_file_atomically(*data.disk, founded, "1\n");
  };
  if (!options.first_password_file.empty()) {
    settings.founding = [file = options.first_password_file](const std::string& password) {
      tell_first_password(file, password);
    };
  }
  settings.password_cost = options.lock.password_cost;
  const ReplicaSettings& monitor = options.monitor.replica;
  settings.replica.segment_bytes = std::min<uint64_t>(4 << 20, monitor.log_bytes_kept / 4);
  settings.replica.log_bytes_kept = std::min<uint64_t>(64 << 20, monitor.log_bytes_kept);
  settings.replica.heartbeat = monitor.heartbeat;
  settings.replica.election_min = monitor.election_min;
  settings.replica.election_max = 2 * monitor.election_min;
  ActorSettings actor;
  actor.address = "lock";
  actor.listen = lock_endpoint(options);
  if (!options.advertise.empty()) actor.advertise = announced(options, actor.listen);
  actor.brokers = std::move(brokers);
  actor.start_deadline = std::chrono::seconds(60);
  actor.stop_deadline = kLockStopDeadline;
  auto started = process.start(std::move(actor), [&data, settings](Bus& bus) {
    return std::make_unique<FormerLock>(bus, *data.disk, *data.table, settings);
  });
  if (!started) return std::move(started).error();
  return {};
}

// `broker` is the one that the other heads tell clients of, `brokers` are those besides what the
// settings name. Returns whether lock actors of an earlier version may have its users.
Result<bool> start_monitor(Process& process, const DaemonOptions& options,
                           const std::string& broker, std::vector<std::string> brokers,
                           std::function<void(Error)> refused) {
  MonitorSettings settings = monitor_settings(options, broker);
  DFS_VALUE(const lock::OutsideLogIns outside, open_outside(options.outside));
  DFS_CHECK(add_catalog(options, settings));
  auto opened = open_head_directory(options, settings.replica);
  if (!opened) return std::move(opened).error();
  auto& data = process.keep(std::make_unique<DataDirectory>(std::move(*opened)));
  auto identity = load_identity(*data.disk, options.data);
  if (!identity) return std::move(identity).error();
  if (*identity) DFS_CHECK(check_cluster(**identity, options));
  // A head with data only looks for other heads at the brokers to join by.
  const std::vector<std::string> no_joining;
  const auto known = known_brokers(options.brokers, *identity ? no_joining : options.join,
                                   announced(options, options.listen));
  brokers.insert(brokers.end(), known.begin(), known.end());
  settings.other_brokers = options.join;
  settings.refused_as_clone = std::move(refused);
  auto key_of_keys = sealing_key(options.security_options);
  if (!key_of_keys) return key_of_keys.error();
  settings.fence_key = fence_key_of(key_of_keys->first());
  settings.store_sealing_keys = std::bind_front(save_sealing_keys, options.security_options.keys);
  settings.key_of_keys = std::move(*key_of_keys);
  set_up_archive(options, settings);
  settings.vault.open = open_s3_bucket;
  settings.vault.release = version_number();
  settings.vault.secret = settings.key_of_keys;
  DFS_VALUE(settings.head_keys, head_keys(options.security_options));
  settings.examiner = examiner_of({options.data});
  settings.lock = lock_settings(options);
  settings.lock->outside = outside;
  settings.lock->fence_key = settings.fence_key;
  settings.lock->key_of_keys = settings.key_of_keys;
  const auto former = data.disk->exists(former_locks(options) + "/log/identity");
  if (!former) return former.error();
  settings.has_former_users = *former;
  const auto users = knows_users(*data.table);
  if (!users && !data.table->damage()) return users.error();  // the replica deals with damage
  ActorSettings actor;
  actor.address = "monitor";
  // A silent server must not hold up the log. The webhook, the probes of nodes and the vault may
  // wait too.
  actor.pool_threads += lock::OutsideLogIns::kThreads + 2 + vault::kRequestsMax;
  actor.has_direct_pool = true;
  actor.counts_period = counts_period(options);
  actor.listen = raft_endpoint(options);
  if (!options.advertise.empty()) actor.advertise = announced(options, actor.listen);
  actor.security = options.security;
  actor.brokers = std::move(brokers);
  actor.start_deadline = settings.join_deadline + std::chrono::seconds(30);
  actor.stop_deadline = kMonitorStopDeadline;
  auto started = process.start(std::move(actor), [&data, settings](Bus& bus) {
    return std::make_unique<Monitor>(bus, *data.disk, *data.table, settings);
  });
  if (!started) return std::move(started).error();
  return identity->has_value() && users && !*users;
}

Result<void> start_head(Process& process, const DaemonOptions& options,
                        std::function<void(Error)> refused) {
  DFS_CHECK(start_broker(process, options, true));
  const std::string broker = announced(options, options.listen);
  DFS_VALUE(const bool lacks_users,
            start_monitor(process, options, broker, {kInproc}, std::move(refused)));
  if (lacks_users && options.may_have_former_locks) {
    return start_former_lock(process, options, broker, {kInproc});  // on the port of the greeter
  }
  if (!options.greet || !options.security) return {};
  DFS_VALUE(const HeadKeys own, head_keys(options.security_options));
  return start_greeter(process, options.listen,
                       {{broker}, own.cluster_keys, {}, {}, own.endorsements});
}

// The word that a setting TEXT or @FILE says. The token in a file is spent when the node has
// joined, so that the file may be gone; another may be there when the heads are new.
std::string read_token(const std::string& setting) {
  if (!setting.starts_with("@")) return setting;
  const auto token = read_text_file(setting.substr(1), only_word);
  return token ? *token : std::string();
}

// Only the host, if the system chooses the port.
std::string advertised_by_node(const DaemonOptions& options) {
  if (options.advertise.empty()) return {};
  const Endpoint given = parse_address(options.advertise, 0);
  return given.port == 0 ? HostPort::of(given.text()).host : given.text();
}

// Returns the endpoint that others reach the node at. `refused` is called when the cluster wants
// nothing of the node.
Result<std::string> start_storage(Process& process, const DaemonOptions& options,
                                  std::function<void(Error)> refused) {
  std::vector<storage::Directory> directories;
  Disk* disk = nullptr;
  std::optional<Error> failure;
  for (const std::string& path : options.directories) {
    auto opened = open_data_directory(path, "storage");
    const std::string disk_class = class_of_directory(options.classes, path);
    if (opened) {
      auto& data = process.keep(std::make_unique<DataDirectory>(std::move(*opened)));
      disk = data.disk.get();
      directories.push_back({path, data.table.get(), std::nullopt, disk_class});
      continue;
    }
    // A broken disk costs its blocks; what is wrong about the directory itself is for a person.
    const Code code = opened.code();
    if (code != Code::io_error && code != Code::corrupt && code != Code::not_found &&
        code != Code::no_space) {
      return std::move(opened).error();
    }
    failure = opened.error();
    directories.push_back({path, nullptr, opened.error(), disk_class});
  }
  if (disk == nullptr) return *failure;
  StorageSettings settings = options.storage;
  settings.join_token = read_token(options.join_token);
  if (options.join_token.starts_with("@")) {
    settings.read_join_token = [from = options.join_token] { return read_token(from); };
  }
  settings.refused = std::move(refused);
  if (options.security) settings.key = options.security->own.public_key;
  settings.version = version_number();
  settings.examiner = examiner_of(options.directories);
  ActorSettings actor;
  actor.address = "storage";
  actor.counts_period = counts_period(options);
  actor.audience = Audience::all;
  actor.listens_directly = true;
  actor.listen = options.listen;
  if (actor.listen.ends_with(":0")) actor.listen.replace(actor.listen.size() - 1, 1, "*");
  actor.advertise = advertised_by_node(options);
  actor.security = options.security;
  actor.brokers = options.brokers;
  actor.heads = options.heads;
  actor.pool_threads = options.workers;
  if (directories.size() > 1) {
    // A disk that hangs keeps its workers, its probe, and those of the node's own files.
    constexpr size_t kOwnFileWorkers = 4;
    for (storage::Directory& directory : directories) directory.workers = options.workers;
    actor.pool_threads = directories.size() * (options.workers + 1) + kOwnFileWorkers;
  }
  auto started = process.start(std::move(actor), [disk, directories, settings](Bus& bus) {
    return std::make_unique<Storage>(bus, *disk, directories, settings);
  });
  if (!started) return std::move(started).error();
  if (options.security) spread_node_key(options.directories, options.security->own);
  return (*started)->endpoint();
}

Result<void> start_agent(Process& process, const DaemonOptions& options,
                         std::function<void(Error)> refused) {
  auto program = own_program();
  if (!program) return program.error();
  std::error_code unknown;
  AgentSettings settings = options.agent;
  settings.directory = std::filesystem::absolute(options.data, unknown).lexically_normal();
  if (unknown) return Result<void>(Code::local_io, options.data + ": " + unknown.message());
  settings.program = *program;
  settings.has_key = options.security != nullptr;
  settings.refused = std::move(refused);
  settings.listen = options.listen;
  settings.brokers = options.brokers;
  settings.advertise = advertised_by_node(options);
  if (!options.storage_config.empty()) {
    auto text = read_text_file(options.storage_config, plain_settings);
    if (!text) return Result<void>(Code::usage, text.error().text);
    settings.node_settings = std::move(*text);
  }
  settings.node_settings +=
      node_security_settings(options.security_options, settings.node_settings);
  auto taken = take_directory(settings.directory, "agent");
  if (!taken) return std::move(taken).error();
  auto& data = process.keep(std::make_unique<DataDirectory>(std::move(*taken)));
  ActorSettings actor;
  actor.address = kAgentService + options.agent.host;
  actor.counts_period = counts_period(options);
  actor.brokers = options.brokers;
  actor.heads = options.heads;
  const auto make = [disk = data.disk, settings](Bus& bus) {
    return std::make_unique<Agent>(bus, disk, make_posix_launcher(), settings);
  };
  auto started = process.start(std::move(actor), make);
  if (!started) return std::move(started).error();
  return {};
}

std::vector<std::string> directories_of(Role role, const DaemonOptions& options) {
  if (role == Role::storage) return options.directories;
  if (role == Role::broker || role == Role::gateway) return {};
  return {options.data};
}

// `directories`: those of the role that are there. A node keeps its key in each.
MadeSecurity make_security(Role role, const DaemonOptions& options,
                           const std::vector<std::string>& directories) {
  if (role == Role::storage || role == Role::agent) {
    return node_security(options.security_options, directories);
  }
  if (role == Role::gateway) return client_security(options.security_options);
  return head_security(options.security_options);
}

// A gateway has no data directory. Under systemd, it gets one for its state.
std::shared_ptr<HeadBook> head_book_of(Role role, const DaemonOptions& options,
                                       std::vector<std::string> directories) {
  if (role != Role::storage && role != Role::agent && role != Role::gateway) return nullptr;
  if (role == Role::gateway) {
    const char* const state = std::getenv("STATE_DIRECTORY");
    directories = {state != nullptr ? state : "", user_state_directory()};
  }
  return open_head_book(options.brokers, options.security.get(), directories);
}

}  // namespace

ProcessSettings process_settings(Role role, const DaemonOptions& options) {
  ProcessSettings settings;
  settings.name = name_of(role);
  settings.log.file = options.log_file;
  settings.log.levels = options.log_level;
  settings.log.file_bytes = options.log_size;
  settings.log.files = options.log_count;
  settings.stop_deadline = kStopDeadline;
  settings.security = options.security;
  if (role == Role::gateway || role == Role::server) {
    // These threads copy the bytes of all blocks from the sockets.
    settings.io_threads =
        std::max(settings.io_threads, static_cast<int>(gateway_actors(options) / 2));
  }
  return settings;
}

Result<std::string> start_role(Process& process, Role role, const DaemonOptions& options,
                               std::function<void(Error)> refused) {
  switch (role) {
    case Role::head:
      DFS_CHECK(start_head(process, options, std::move(refused)));
      return options.listen;
    case Role::broker:
      DFS_CHECK(start_broker(process, options, false));
      return options.listen;
    case Role::monitor: {
      const auto started = start_monitor(process, options, options.brokers.front(), {}, refused);
      return started ? Result<std::string>(std::string()) : started.error();
    }
    case Role::lock:
      DFS_CHECK(start_former_lock(process, options, options.brokers.front(), {}));
      return std::string();
    case Role::storage:
      return start_storage(process, options, std::move(refused));
    case Role::agent:
      DFS_CHECK(start_agent(process, options, std::move(refused)));
      return std::string();
    case Role::gateway: {
      DFS_VALUE(const GatewaySettings settings, gateway_settings(options));
      DFS_VALUE(const RunningGateway gateway, start_gateway(process, options, settings));
      const OpenDoors doors = gateway.open_ports();
      return doors.console + (doors.s3.empty() ? "" : " s3=" + doors.s3);
    }
    case Role::server:
      break;
  }
  return Result<std::string>(Code::usage, "no such role");
}

int fail_daemon(Role role, const Error& error) {
  std::cerr << "dfsd " << name_of(role) << ": " << error.text << std::endl;
  // A directory that does not fit the flags is a mistake that a restart will not mend.
  const bool misfit = error.code == Code::invalid || error.code == Code::exists;
  return misfit ? kExitUsage : exit_code_of(error.code);
}

int run_daemon(Role role, DaemonOptions options) {
  const auto refuse = std::bind_front(fail_daemon, role);
  if (auto reached = check_loopback_names(role, options); !reached) return refuse(reached.error());
  const auto mounted = mounted_of(directories_of(role, options));
  if (!mounted) return refuse(mounted.error());
  if (auto owned = check_owners(*mounted); !owned) return refuse(owned.error());
  if (role == Role::storage) accept_new_disks(*mounted);
  auto security = make_security(role, options, *mounted);
  if (!security) return refuse(security.error());
  options.security = *security;
  options.heads = head_book_of(role, options, *mounted);
  std::optional<Error> refusal;  // of the actor's thread, until that has ended
  Marker pid;
  Marker ready;
  Process process(process_settings(role, options));
  if (!options.security) {
    log_event(Level::warn, name_of(role),
              "INSECURE: nothing is encrypted, and the cluster trusts every client");
  }
  if (!options.pid_file.empty()) {
    auto written = pid.write(options.pid_file, std::to_string(getpid()));
    if (!written) return refuse(written.error());
  }
  options.monitor.failed = [&](const Error& why) {
    refusal = Error{why.code, "this head stops: " + why.text};
    process.request_stop();
  };
  auto listen = start_role(process, role, options, [&](Error error) {
    refusal = std::move(error);
    process.request_stop();
  });
  if (!listen) return refuse(listen.error());
  const std::string line =
      std::string("ready role=") + name_of(role) + (listen->empty() ? "" : " listen=" + *listen);
  std::cout << line << std::endl;
  if (!options.ready_file.empty()) {
    auto written = ready.write(options.ready_file, line);
    if (!written) return refuse(written.error());
  }
  const int ended = process.run();
  return refusal ? refuse(*refusal) : ended;
}

}  // namespace dfs::cli
