#include "tests/sim/cluster.h"

#include <algorithm>

#include "actors/monitor/monitor.h"
#include "actors/replica/identity.h"
#include "actors/storage/storage.h"
#include "actors/storage/volumes.h"
#include "actors/table/mem_table.h"
#include "broker/router.h"
#include "messages/secure_random.h"

namespace dfs::sim {

namespace {

constexpr uint64_t kRoomBytes = 2 << 20;

std::string numbered(const char* role, uint32_t number) {
  return std::string(role) + "-" + std::to_string(number);
}

std::string random_address(const char* role, Bus& bus) {
  char address[48];
  std::snprintf(address, sizeof address, "%s/%016llx", role,
                static_cast<unsigned long long>(bus.random()));
  return address;
}

// Keys are drawn from the seed too, so that a run can be repeated.
RandomBytes bytes_of(Bus& bus) {
  return [&bus](size_t size) {
    std::string bytes;
    while (bytes.size() < size) bytes.push_back(static_cast<char>(bus.random()));
    return bytes;
  };
}

// The numbers of the members of the group that `leader` leads; none while somebody is a learner.
std::vector<MemberId> voters(const Replica& leader) {
  std::vector<MemberId> ids;
  for (const Member& member : leader.members().members) {
    if (member.standing != Standing::voter) return {};
    ids.push_back(member.id);
  }
  std::sort(ids.begin(), ids.end());
  return ids;
}

}  // namespace

Cluster::Cluster(World& world, const Options& options) : world_(world), options_(options) {
  for (uint32_t i = 1; i <= options.heads; ++i) {
    broker_endpoints_.push_back("sim://" + numbered("broker", i));
  }
  for (uint32_t i = 1; i <= options.heads; ++i) add_head(i);
  for (uint32_t i = 1; i <= options.storages; ++i) {
    add_storage(i);
    storages_.back()->out_of_service = i > options.storages - options.late_storages;
  }
  for (uint32_t i = 1; i <= options.clients; ++i) {
    clients_.push_back(&add_client(numbered("client", i)));
  }
  for (uint32_t i = 1; i <= options.lock_clients; ++i) {
    lockers_.push_back(&add_client(numbered("locker", i)));
  }
  for (uint32_t i = 1; i <= options.mounts; ++i) {
    mounts_.push_back(&add_client(numbered("mount", i)));
  }
  for (uint32_t i = 1; i <= options.gateways; ++i) {
    gateways_.push_back(&add_client(numbered("gateway", i)));
  }
  checker_ = &add_client("checker");
  operator_ = &add_client("operator");
  ProcessSettings prober = settings("prober", "prober");
  prober.make = [](Bus& bus, Process&) {
    bus.set_address(random_address("client", bus));
    return std::make_unique<Prober>(bus);
  };
  prober_ = &world.add(std::move(prober));
  for (const auto& process : world.processes()) {
    const double drift = (2 * world.random().unit() - 1) * options.clock_drift;
    process->clock_rate = 1 + drift;
  }
}

void Cluster::add_head(uint32_t number) {
  const std::string machine = numbered("head", number);
  const std::string broker_name = numbered("broker", number);
  ProcessSettings broker = settings(broker_name, machine);
  broker.listen = "sim://" + broker_name;
  broker.relay = true;
  broker.make = [](Bus& bus, Process&) {
    bus.set_address(random_address("broker", bus));
    return std::make_unique<Router>(bus, RouterSettings());
  };
  brokers_.push_back(&world_.add(std::move(broker)));

  const std::string name = numbered("monitor", number);
  ProcessSettings monitor = settings(name, machine);
  monitor.listen = "sim://" + name;
  // Its own broker, and to join the first one.
  monitor.brokers = {"sim://" + broker_name};
  if (number > 1) monitor.brokers.push_back(broker_endpoints_.front());
  if (number == 1 && options_.heads > 1) monitor.brokers.push_back(broker_endpoints_.back());
  monitor.make = [this, number, broker_name](Bus& bus, Process& process) {
    MonitorSettings settings;
    settings.directory = kMonitorDirectory;
    if (number == 1) settings.rebuild = rebuilds;
    settings.found = founds(process, number) || !settings.rebuild.empty();
    settings.join = !settings.found;
    if (number == 1) settings.restore = restores;
    if (number == 1) settings.restore_from = restores_from;
    if (options_.log_ins) {
      settings.authentication = Authentication::required;
      settings.make_grant_key = [&bus] { return bytes_of(bus)(kGrantKeyBytes); };
    }
    settings.archive = options_.archive;
    settings.vault = vault;
    settings.archive.open_table = [](const std::string&) {
      return Result<std::unique_ptr<Table>>(std::make_unique<MemTable>());
    };
    settings.broker = "sim://" + broker_name;
    settings.replicas = options_.replicas;
    settings.groups = options_.groups;
    settings.growth = options_.growth;
    settings.repair_after = options_.repair_after;
    settings.unreachable_after = options_.unreachable_after;
    settings.probe_log_after = options_.probe_log_after;
    settings.digest_period = options_.digest_period;
    settings.upload_lease = options_.upload_lease;
    settings.mount_lease = options_.mount_lease;
    settings.history_retention = options_.history_retention;
    settings.object_retention = options_.object_retention;
    settings.packs = options_.packs;
    settings.pack_after = options_.pack_after;
    settings.resident_bytes_max = options_.resident_bytes_max;
    settings.lifecycle_day = options_.lifecycle_day;
    settings.random_bytes = bytes_of(bus);
    settings.replica.segment_bytes = options_.log_segment_bytes;
    settings.replica.log_bytes_kept = options_.log_bytes_kept;
    settings.replica.flush_entries = options_.flush_entries;
    settings.replica.room_bytes = kRoomBytes;
    settings.lock.emplace();
    settings.lock->lock_lease = options_.lock_lease;
    settings.lock->password_cost = kCheapestPasswordCost;
    settings.lock->random_bytes = bytes_of(bus);
    settings.lock->founding = [this](const std::string& password) { first_password = password; };
    if (!given_keys_.empty()) give_sealing_keys(process, settings);
    process.table().room = [&process] { return process.disk().has_room(); };
    return std::make_unique<Monitor>(bus, process.disk(), process.table(), settings);
  };
  monitors_.push_back(&world_.add(std::move(monitor)));
}

void Cluster::hand_out(const SealingKeys& keys) {
  given_keys_ = keys;
  key_file_ += "+";
}

void Cluster::give_sealing_keys(Process& monitor, MonitorSettings& settings) const {
  const auto load = [&monitor, file = key_file_]() -> Result<SealingKeys> {
    DFS_VALUE(const std::string bytes, read_file(monitor.disk(), file));
    DFS_VALUE(const HeadKeys stored, decode<HeadKeys>(bytes));
    return sealing_keys_of(stored);
  };
  const Result<SealingKeys> own = load();
  settings.seal_with(own ? *own : given_keys_);
  settings.store_sealing_keys = [&monitor, load, file = key_file_](SealingKeys keys) {
    if (const Result<SealingKeys> before = load()) keys.learn(*before);
    HeadKeys stored;
    set_sealing_keys(stored, keys);
    return write_file_atomically(monitor.disk(), file, encode(stored));
  };
}

// As its operator knows: a cluster is founded once, by the first head, and not by one that takes
// its place.
bool Cluster::founds(const Process& monitor, uint32_t number) const {
  const std::string identity = std::string(kMonitorDirectory) + "/identity";
  return number == 1 && !first_lost_ && !monitor.disk().holds(identity);
}

void Cluster::add_storage(uint32_t number) {
  const std::string name = numbered("storage", number);
  ProcessSettings storage = settings(name, name);
  storage.listen = "sim://" + name;
  storage.tables = options_.directories;
  storage.make = [this, name, number](Bus& bus, Process& process) {
    bus.set_address(random_address("storage", bus));
    StorageSettings settings;
    settings.directory = storage_directory(0);
    settings.host = name;
    settings.rack = numbered("rack", 1 + number % options_.racks);
    settings.segment_bytes = options_.segment_bytes;
    settings.capacity_bytes = options_.capacity_bytes + added_bytes;
    settings.full_percent = options_.full_percent;
    settings.reclaim_period = options_.reclaim_period;
    settings.reclaim_grace = options_.reclaim_grace;
    settings.reuse_period = options_.reuse_period;
    settings.scrub_period = options_.scrub_period;
    settings.random_bytes = [](size_t size) { return std::string(size, 'k'); };
    std::vector<storage::Directory> directories;
    for (size_t i = 0; i < process.tables(); ++i) {
      directories.push_back({storage_directory(i), &process.table(i), std::nullopt});
      if (!options_.disk_classes.empty()) directories.back().disk_class = options_.disk_classes[i];
    }
    return std::make_unique<Storage>(bus, process.disk(), std::move(directories), settings);
  };
  storages_.push_back(&world_.add(std::move(storage)));
}

ProcessSettings Cluster::settings(const std::string& name, const std::string& machine) const {
  ProcessSettings settings;
  settings.name = name;
  settings.machine = machine;
  settings.address = name;
  settings.brokers = broker_endpoints_;
  if (options_.one_broker_known) settings.brokers.resize(1);
  return settings;
}

Process& Cluster::add_client(const std::string& name) {
  ProcessSettings client = settings(name, name);
  client.make = [this](Bus& bus, Process&) {
    bus.set_address(random_address("client", bus));
    ClientSettings settings;
    settings.deadline = options_.request_deadline;
    settings.random_bytes = bytes_of(bus);
    settings.spreads_reads = options_.spread_reads;
    settings.joins_changes = true;
    settings.writes_packs = options_.packs;
    return std::make_unique<Client>(bus, settings);
  };
  return world_.add(std::move(client));
}

std::string Cluster::storage_directory(size_t number) {
  return number == 0 ? "/storage" : "/storage-" + std::to_string(number + 1);
}

const Replica* Cluster::replica(const Process& monitor) {
  if (!monitor.running()) return nullptr;
  return &static_cast<const Monitor&>(monitor.actor()).replica();
}

bool Cluster::is_monitor(const Process& process) const {
  return std::find(monitors_.begin(), monitors_.end(), &process) != monitors_.end();
}

Process* Cluster::leader() const {
  Process* leader = nullptr;
  uint64_t term = 0;
  for (Process* process : monitors_) {
    const Replica* const head = replica(*process);
    if (head == nullptr || !head->leading() || head->term() < term) continue;
    leader = process;
    term = head->term();
  }
  return leader;
}

bool Cluster::heads_settled() const {
  const Process* const first = leader();
  return first != nullptr && voters(*replica(*first)).size() == monitors_.size();
}

void Cluster::replace_disk(Process& monitor) {
  if (monitor.running()) monitor.kill(Crash::machine);
  monitor.replace_disk();
  if (&monitor == monitors_.front()) first_lost_ = true;
}

void Cluster::start_all() {
  for (const auto& process : world_.processes()) {
    if (!process->running() && !process->out_of_service) process->start();
  }
}

bool Cluster::all_ready() const {
  for (const auto& process : world_.processes()) {
    if (!process->ready() && !process->out_of_service) return false;
  }
  return true;
}

size_t Cluster::storages_in_service() const {
  return static_cast<size_t>(
      std::count_if(storages_.begin(), storages_.end(),
                    [](const Process* storage) { return !storage->out_of_service; }));
}

std::string Cluster::revive() {
  for (const auto& process : world_.processes()) {
    if (!process->running()) continue;
    const Error* const failure = process->failure();
    if (failure == nullptr) continue;
    const bool may_pass = is_retryable(failure->code) || failure->code == Code::io_error ||
                          failure->code == Code::no_space;
    if (!may_pass) return process->name() + " cannot start: " + failure->describe();
    process->kill(Crash::process);
    process->start();
  }
  return {};
}

}  // namespace dfs::sim
