#include "tests/sim/everything/vault_drill.h"

#include <span>

#include "actors/client/ask.h"
#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/vault/restore.h"
#include "messages/encoding/hex.h"

namespace dfs::sim::everything {

namespace {

constexpr Duration kVaultLagMax = std::chrono::minutes(3);
const VaultPlace kSimPlace{"s3://sim/zdfs", "http://bucket.invalid"};
const VaultKey kSimKey{"owner", {"secret"}};

}  // namespace

VaultDrill::VaultDrill(Stage& stage, SimBucket& bucket, Duration check_period)
    : stage_(stage), bucket_(bucket) {
  const auto open = [&bucket](const VaultPlace&, const VaultKey& key) { return bucket.open(key); };
  stage.cluster.vault = {open, {}, "0.0.0", check_period};
}

bool VaultDrill::add(AddVault request) {
  request.place = kSimPlace;
  if (request.key.access_key.empty()) request.key = kSimKey;
  const Result<ClusterStatus> before = stage_.await(stage_.client().status());
  if (before && !watch) {
    cluster_ = before->cluster;
    const uint64_t keep_ms = request.keep_ms != 0 ? request.keep_ms : kVaultKeepMsDefault;
    watch.emplace(bucket_, cluster_, stage_.saved_keys, static_cast<int64_t>(keep_ms),
                  stage_.findings);
  }
  const Result<VaultChanged> added = stage_.await(ask_monitor(stage_.client(), request));
  if (!added) stage_.findings.fault("vault add fails: " + added.error().describe());
  return stage_.findings.good();
}

Result<VaultStatus> VaultDrill::status() {
  DFS_VALUE(ClusterStatus all, stage_.await(stage_.client().status()));
  return std::move(all.vault);
}

Result<VaultCheck> VaultDrill::check(CheckVault request) {
  request.attempt = stage_.world.random().next();
  for (const Duration end = stage_.world.now() + kVaultLagMax; stage_.world.now() < end;) {
    DFS_VALUE(VaultCheck found, stage_.await(ask_monitor(stage_.client(), request)));
    if (found.done) return found;
    stage_.world.run_for(std::chrono::milliseconds(100));
  }
  return Error{Code::timeout, "the check does not end"};
}

bool VaultDrill::await_status(const std::string& what,
                              const std::function<bool(const ClusterStatus&)>& has) {
  std::string last;
  const Duration end = stage_.world.now() + kVaultLagMax;
  while (stage_.world.now() < end && stage_.findings.good()) {
    (void)stage_.cluster.revive();
    const Result<ClusterStatus> now = stage_.await(stage_.client().status());
    if (now && has(*now)) return stage_.findings.good();
    last = now ? to_json(now->vault) + " " + now->reason : now.error().describe();
    stage_.world.run_for(std::chrono::milliseconds(250));
  }
  if (stage_.findings.good()) stage_.findings.fault(what + " takes more than 3 min: " + last);
  return false;
}

bool VaultDrill::await_point() {
  LogIndex wanted = 0;
  return await_status("the next point", [&](const ClusterStatus& now) {
    if (wanted == 0) wanted = now.applied;
    return now.vault.current || now.vault.point_index >= wanted;
  });
}

void VaultDrill::lose_blocks(size_t nodes) {
  for (Process* node : std::span(stage_.cluster.storages()).first(nodes)) {
    if (node->running()) node->kill(Crash::process);
    const bool keeps_index = stage_.world.random().chance(0.5);
    for (size_t disk = 0; disk < node->tables(); ++disk) {
      const std::string segments = Cluster::storage_directory(disk) + "/segments";
      keeps_index ? node->disk().lose(segments) : node->lose_directory(segments, disk);
    }
  }
  stage_.cluster.start_all();
  stage_.world.run_for(std::chrono::seconds(2));
}

void VaultDrill::set_fire() {
  stage_.tell("fire", "all machines are lost");
  for (const auto* machines : {&stage_.cluster.monitors(), &stage_.cluster.storages()}) {
    for (Process* process : *machines) {
      if (process->running()) process->kill(Crash::machine);
      process->out_of_service = true;
    }
  }
}

Result<int64_t> VaultDrill::restore(const std::string& cluster, size_t nodes, int64_t until_ms,
                                    bool rehearses) {
  set_fire();
  Cluster& machines = stage_.cluster;
  for (Process* head : machines.monitors()) machines.replace_disk(*head);
  for (Process* node : machines.storages()) node->replace_disk();
  machines.hand_out(stage_.saved_keys);
  Process& head = *machines.monitors().front();
  MonitorSettings settings;
  settings.directory = Cluster::kMonitorDirectory;
  settings.replica.segment_bytes = stage_.options.log_segment_bytes;
  const RandomBytes random = [this](size_t size) {
    std::string bytes;
    while (bytes.size() < size) bytes += static_cast<char>(stage_.world.random().next());
    return bytes;
  };
  const Member member{0, head.settings().listen, machines.brokers().front()->settings().listen,
                      to_hex(random(16))};
  const VaultRestore order{kSimPlace,
                           kSimKey,
                           cluster,
                           stage_.saved_keys,
                           rehearses,
                           member,
                           head.right_wall_ms(),
                           random,
                           machinery_of(settings)};
  vault::Store store(bucket_.open(kSimKey), kSimPlace.address, cluster, stage_.saved_keys,
                     !rehearses);
  vault::PointReader reader(store,
                            [this](Duration pause, const Error&) { stage_.world.run_for(pause); });
  DFS_VALUE(const vault::FoundPoint found, reader.find(until_ms));
  DFS_CHECK(restore_from_vault(order, store, reader, found, head.disk(), head.table()));
  stage_.tell("fire", "restored: " + to_json(found.name));
  cluster_ = cluster;
  head.out_of_service = false;
  for (size_t i = 0; i < nodes; ++i) machines.storages()[i]->out_of_service = false;
  machines.start_all();
  // The end of an earlier harm may start a further node.
  const auto has_nodes = [nodes](const ClusterStatus& now) {
    return now.nodes.size() >= nodes && now.groups_healthy + now.groups_degraded > 0;
  };
  if (!await_status("the start after the restore", has_nodes))
    return Error{Code::timeout, "no start"};
  return found.name.time_ms;
}

void VaultDrill::start_all_machines() {
  for (Process* head : stage_.cluster.monitors()) head->out_of_service = false;
  for (Process* node : stage_.cluster.storages()) node->out_of_service = false;
  stage_.cluster.start_all();
}

bool VaultDrill::await_home() {
  return await_status("bringing the content home", [](const ClusterStatus& now) {
    const auto is_stand_in = [](const PoolView& pool) {
      return !pool.retired && pool.name.find(".restored-") != pool.name.npos;
    };
    return now.vault.away_objects == 0 &&
           now.warnings.size() == (now.vault.lost_objects > 0 ? 1 : 0) &&
           now.groups_degraded == 0 && std::ranges::none_of(now.pools, is_stand_in);
  });
}

}  // namespace dfs::sim::everything
