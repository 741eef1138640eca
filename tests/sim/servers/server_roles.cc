#include "tests/sim/servers/server_roles.h"

#include "actors/monitor/monitor.h"
#include "actors/server/ports.h"
#include "actors/storage/storage.h"
#include "actors/storage/volumes.h"
#include "broker/router.h"
#include "messages/encoding/hex.h"
#include "tests/sim/sim_bus.h"

namespace dfs::sim::servers {

using namespace std::chrono_literals;

namespace {

constexpr uint32_t kDiskWorkers = 4;

void take_random_address(Bus& bus, World& world, const std::string& kind) {
  bus.set_address(kind + "/" + to_hex(random_bytes_of(world)(8)));
}

MonitorSettings head_settings(const Scenario& scenario, const HeadKeys& keys,
                              const RandomBytes& random) {
  MonitorSettings settings;
  settings.directory = server::kHeadFolder;
  settings.replicas = 1;
  settings.grows = settings.packs = true;
  settings.groups = scenario.groups;
  settings.join_rule = JoinRule::token;
  settings.authentication = Authentication::required;
  settings.repair_after = scenario.repair_after;
  settings.replace_head_after = scenario.replace_head_after;
  settings.unreachable_after = 10s;
  settings.probe_log_after = 60s;
  settings.pack_after = 2s;
  settings.upload_lease = settings.history_retention = 20s;
  settings.head_keys = keys;
  settings.archive = {.kept = true, .tells_nodes = true};
  settings.archive.open_table = [](const std::string&) {
    return Result<std::unique_ptr<Table>>(std::make_unique<MemTable>());
  };
  settings.random_bytes = random;
  settings.make_grant_key = std::bind_front(random, kGrantKeyBytes);
  settings.replica.log_bytes_kept = scenario.log_bytes_kept;
  settings.replica.segment_bytes = scenario.log_bytes_kept / 4;
  settings.replica.room_bytes = 2 << 20;
  settings.lock.emplace();
  settings.lock->password_cost = kCheapestPasswordCost;
  settings.lock->random_bytes = random;
  settings.seal_with(sealing_keys_of(keys));
  settings.lock->founding = [](const std::string&) {};
  return settings;
}

Task<void> run_and_tell(server::Roles::Done flow, std::function<void(Result<void>)> done) {
  const Result<void> outcome = co_await flow;
  done(outcome);
}

}  // namespace

std::string broker_at(const std::string& address) {
  return "tcp://" + address + ":7000";
}

RandomBytes random_bytes_of(World& world) {
  return [&world](size_t size) {
    std::string bytes(size, '\0');
    for (char& byte : bytes) byte = static_cast<char>(world.random().next());
    return bytes;
  };
}

std::unique_ptr<Actor> make_client(Bus& bus, World& world, const char* kind, Duration deadline) {
  take_random_address(bus, world, kind);
  return std::make_unique<Client>(bus, ClientSettings{.deadline = deadline,
                                                      .random_bytes = random_bytes_of(world),
                                                      .joins_changes = true,
                                                      .writes_packs = true});
}

ServerRoles::ServerRoles(World& world, const Scenario& scenario, SimBucket& bucket,
                         std::string name)
    : world_(world), scenario_(scenario), bucket_(bucket), name_(std::move(name)) {}

Process& ServerRoles::add(const std::string& role, size_t tables) {
  return world_.add({name_ + "-" + role,
                     name_,
                     role,
                     "",
                     {},
                     {},
                     role == "broker",
                     tables,
                     tables * (kDiskWorkers + 1) + 4});
}

void ServerRoles::launch(Process& process, int port, std::vector<std::string> brokers, Make make) {
  process.reconfigure(server::port_beside(plan_.broker, port), std::move(brokers), std::move(make));
  process.start();
}

void ServerRoles::start(server::Life& life, const server::BootPlan& plan) {
  plan_ = plan;
  launch(actor_, server::kGreeterPort, {}, [this, &life](Bus& bus, Process&) {
    return std::make_unique<server::Server>(bus, life, disks_, *this, "/s3");
  });
}

void ServerRoles::kill(Crash crash) {
  is_ready_ = false;
  for (Process* process : {&actor_, &errands_, &node_, &head_, &broker_}) process->kill(crash);
}

void ServerRoles::stop() {
  is_ready_ = false;
  stop_in_order({&broker_, &head_, &node_});
}

// From the back of the list. A kill of the actor ends this too.
void ServerRoles::stop_in_order(std::vector<Process*> left) {
  if (!left.empty()) left.back()->stop();
  const auto poll = [this, left, life = actor_.incarnation()](const auto& again) -> void {
    if (actor_.incarnation() != life) return;
    if (left.empty()) {
      kill(Crash::process);
      return stopped();
    }
    if (left.back()->running()) return world_.after(20ms, [again] { again(again); });
    stop_in_order({left.begin(), left.end() - 1});
  };
  world_.after(1ms, [poll] { poll(poll); });
}

void ServerRoles::report(std::function<void(server::Server&)> news) {
  if (!actor_.running()) return;
  world_.after(Duration::zero(), &actor_, [this, news = std::move(news)] {
    news(static_cast<server::Server&>(actor_.actor()));
  });
}

ServerRoles::Done ServerRoles::await_ready(Process& process) {
  for (const Duration end = world_.now() + 1min; world_.now() < end;) {
    if (process.ready()) co_return Result<void>();
    if (process.failure() != nullptr) co_return *process.failure();
    DFS_AWAIT(sleep(actor_.bus(), 20ms));
  }
  co_return Error{Code::timeout, process.name() + " does not start"};
}

ServerRoles::Done ServerRoles::start_head(ClusterCard card, bool founds) {
  const server::HeadFiles files = disks_.head_files();
  DFS_CO_CHECK(files.keys);
  MonitorSettings settings = head_settings(scenario_, *files.keys, random_bytes_of(world_));
  settings.broker = plan_.broker;
  settings.other_brokers = server::known_brokers(card.brokers, {}, plan_.broker);
  settings.found = founds;
  settings.join = !settings.other_brokers.empty();
  if (plan_.restores) settings.restore = plan_.cluster;
  settings.vault.open = [this](const VaultPlace&, const VaultKey& key) {
    return bucket_.open(key);
  };
  settings.store_sealing_keys = std::bind_front(&Disks::store_sealing_keys, &disks_);
  settings.failed = [this](const Error& why) {
    report(
        [why](server::Server& actor) { actor.tell([&](server::Life& life) { life.fail(why); }); });
  };
  settings.refused_as_clone = settings.failed;
  settings.server.found_heads = [this](const std::vector<std::string>& found) {
    report([found](server::Server& actor) {
      actor.tell([&](server::Life& life) { life.hear_call(found); });
    });
  };
  std::vector<std::string> brokers(1, plan_.broker);
  if (!files.has_head || plan_.restores) brokers = server::known_brokers(brokers, card.brokers, {});
  launch(broker_, 0, {}, [this](Bus& bus, Process&) {
    take_random_address(bus, world_, "broker");
    return std::make_unique<Router>(bus, RouterSettings());
  });
  launch(head_, server::kLogPort, brokers, [settings](Bus& bus, Process& process) {
    return std::make_unique<Monitor>(bus, process.disk(), process.table(), settings);
  });
  const Result<void> started = DFS_AWAIT(await_ready(head_));
  if (!started) {
    head_.kill(Crash::process);
    broker_.kill(Crash::process);
  }
  co_return started;
}

ServerRoles::Done ServerRoles::start_node(ClusterCard card, std::string token) {
  StorageSettings settings;
  settings.host = name_ + "@" + address;
  settings.segment_bytes = 256 << 10;
  settings.capacity_bytes = scenario_.capacity_bytes();
  settings.reclaim_period = settings.reclaim_grace = 10s;
  settings.reuse_period = 20s;
  settings.disk_trial_period = 20s;
  settings.join_token = std::move(token);
  settings.random_bytes = random_bytes_of(world_);
  settings.refused = [this](const Error& why) {
    report([why](server::Server& actor) {
      actor.tell([&](server::Life& life) { life.lose_node(why); });
    });
  };
  settings.server.request = [this] { return offer_; };
  settings.server.heard = [this](const Result<ServerDuty>& duty, const HeadKeys& keys) {
    report([duty, keys](server::Server& actor) { actor.hear(duty, keys); });
  };
  launch(node_, server::kNodePort, card.brokers, [this, settings](Bus& bus, Process& process) {
    take_random_address(bus, world_, "storage");
    std::vector<storage::Directory> directories;
    for (size_t disk = 0; disk < disks_.count(); ++disk) {
      directories.push_back(
          {Disks::directory_of(disk), &process.table(disk), std::nullopt, "", kDiskWorkers});
      if (disks_.is_missing(disk))
        directories.back() = {Disks::directory_of(disk), nullptr,
                              Error{Code::not_found, "not mounted"}};
    }
    return std::make_unique<Storage>(bus, process.disk(), std::move(directories), settings);
  });
  return await_ready(node_);
}

ServerRoles::Done ServerRoles::open_doors(ClusterCard, Blob gateway_key) {
  DFS_ASSERT(!gateway_key.bytes.empty());
  if (has_bad_certificate) co_return Error{Code::usage, "the key does not fit the certificate"};
  co_return Result<void>();
}

void ServerRoles::run_errand(std::vector<std::string> brokers, Duration deadline, Errand errand,
                             std::function<void(Result<void>)> done) {
  errands_.kill(Crash::process);
  errands_.reconfigure("", std::move(brokers), [this, deadline](Bus& bus, Process&) {
    return make_client(bus, world_, "head", deadline);
  });
  errands_.start();
  world_.after(1ms, &errands_, [this, errand = std::move(errand), done = std::move(done)] {
    auto& client = static_cast<Client&>(errands_.actor());
    client.scope().spawn(run_and_tell(errand(client), done));
  });
}

ServerRoles::Done ServerRoles::as_head(std::vector<std::string> brokers, Duration deadline,
                                       Errand errand) {
  Completion<Result<void>> completion;
  run_errand(brokers, deadline, errand, [this, fire = completion.fire()](const Result<void>& done) {
    report([fire, done](server::Server&) { fire(done); });
  });
  Result<void> outcome = co_await completion;
  errands_.kill(Crash::process);
  co_return outcome;
}

ServerRoles::Done ServerRoles::welcome(std::optional<server::FoundedCluster> cluster) {
  if (cluster) founded = std::move(cluster);
  co_return Result<void>();
}

ServerRoles::Done ServerRoles::announce_ready(ClusterCard) {
  is_ready_ = true;
  co_return Result<void>();
}

ServerRoles::Done ServerRoles::forget_flags() {
  flags_are_spent();
  co_return Result<void>();
}

server::LocalNetwork ServerRoles::network() const {
  return {{{"eth0", address}}, "eth0", [this](const std::string&) { return address; }};
}

bool ServerRoles::leads() const {
  return head_.running() && static_cast<const Monitor&>(head_.actor()).replica().leading();
}

void ServerRoles::hang(size_t disk, Duration period) {
  const auto harm = [&](Process& process, const std::string& directory) {
    period == Duration::zero() ? process.hang_disk(directory)
                               : process.slow_disk(period, directory);
  };
  harm(node_, Disks::directory_of(disk));
  harm(actor_, "/");  // it saves its state to each disk
  if (disk == disks_.home()) harm(head_, "/");
}

void ServerRoles::release_disks() {
  for (Process* process : {&actor_, &head_, &node_}) process->release_disk();
}

}  // namespace dfs::sim::servers
