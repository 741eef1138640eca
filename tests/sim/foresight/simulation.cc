#include "tests/sim/foresight/simulation.h"

#include "actors/client/memory_files.h"
#include "tests/sim/checkers.h"
#include "tests/sim/everything/set_up.h"
#include "tests/sim/foresight/tenant.h"
#include "tests/sim/mounts/audit.h"

namespace dfs::sim::foresight {

namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class Comparison {
 public:
  Comparison(const everything::Scenario& scenario, bool verbose) : stage_(scenario) {
    world_.verbose = verbose;
  }

  Report run() {
    if (set_up()) work();
    if (stage_.findings.good() && stage_.must("the last look", check_files())) {
      const std::string wrong = audit(cluster_.monitors().front()->table());
      if (!wrong.empty()) stage_.findings.fault(wrong);
    }
    Report report;
    report.options = stage_.options;
    report.findings = stage_.findings;
    report.trace_hash = world_.trace_hash();
    report.harms = harms_;
    report.simulated = world_.now();
    return report;
  }

 private:
  Client& mount_client() { return Cluster::client(*cluster_.mounts().front()); }

  bool set_up() {
    cluster_.start_all();
    landlord_.emplace(stage_, mount_client(), random_.fork());
    return stage_.must("the log-in", everything::log_in_as_administrator(stage_)) &&
           checkers_.wait_until_healthy(seconds(120)) &&
           stage_.must("making the pools", everything::make_pools(stage_)) &&
           checkers_.wait_until_healthy(seconds(120)) &&
           stage_.must("making the tree", landlord_->build());
  }

  // The mount lives in this flow, so it ends before its client does.
  Task<void> live_in_mount() {
    Client& client = mount_client();
    Random random = random_.fork();
    Tenant tenant(stage_, client, landlord_->others(), random.fork());
    Result<void> outcome = DFS_AWAIT(tenant.start());
    while (outcome && !is_over_ && stage_.findings.good()) {
      DFS_AWAIT(tenant.step());
      const bool rests = random.chance(0.02);
      DFS_AWAIT(sleep(client.bus(), milliseconds(random.below(rests ? 1500 : 20))));
    }
    if (outcome) outcome = DFS_AWAIT(tenant.sync());
    if (!outcome) stage_.findings.fault("the mount fails: " + outcome.error().describe());
    closed_files_ = tenant.closed_files();
    DFS_AWAIT(sleep(client.bus(), Duration::zero()));  // a flow of the mount has resumed this one
  }

  void work() {
    mount_client().scope().spawn(live_in_mount());
    for (const Duration end = world_.now() + stage_.scenario.work;
         world_.now() < end && stage_.findings.good();) {
      world_.run_for(random_.between(milliseconds(200), milliseconds(2500)));
      if (random_.chance(0.08)) {
        random_.pick(cluster_.storages())->kill(Crash::process);
        ++harms_;
        world_.run_for(random_.between(seconds(1), seconds(6)));
        cluster_.start_all();
      } else {
        (void)stage_.await(landlord_->act());  // the rules refuse this client too
      }
    }
    is_over_ = true;
    if (!world_.run_until([this] { return closed_files_.has_value(); }, seconds(120))) {
      stage_.findings.fault("the mount does not come to an end");
    }
  }

  Done check_files() {
    Client& client = stage_.client();
    for (std::vector<std::string> left = {kVolume}; !left.empty();) {
      const std::string directory = left.back();
      left.pop_back();
      DFS_AWAIT_VALUE(const ListReply page, client.list(directory, "", kListEntriesMax));
      for (const ListEntry& entry : page.entries) {
        const std::string path = directory + "/" + entry.name;
        if (entry.info.type == FileType::directory) left.push_back(path);
        const auto closed = closed_files_->extract(entry.info.ino);
        if (!closed) continue;
        const auto sink = std::make_shared<MemorySink>();
        DFS_AWAIT_OK(client.get(path, sink, {}));
        ++stage_.findings.files_checked;
        if (sink->bytes() != closed.mapped()) stage_.findings.fault(path + " has other bytes");
      }
    }
    for (const auto& [ino, bytes] : *closed_files_) {
      stage_.findings.fault("the closed file " + std::to_string(ino) + " is missing");
    }
    co_return Result<void>();
  }

  // The flows that end with the world still use these.
  std::optional<std::map<Ino, std::string>> closed_files_;
  std::optional<Landlord> landlord_;
  bool is_over_ = false;
  uint64_t harms_ = 0;
  Stage stage_;
  World& world_ = stage_.world;
  Cluster& cluster_ = stage_.cluster;
  Random random_ = world_.random().fork();
  Checkers checkers_{world_, cluster_, stage_.options, stage_.findings};
};

}  // namespace

everything::Scenario draw_scenario(uint64_t seed) {
  Random random(seed ^ 0xf04e5ull);
  everything::Scenario scenario;
  Options& options = scenario.options;
  options.seed = seed;
  options.groups = 2;
  options.directories = 2;
  options.disk_classes = {"hdd", "ssd"};
  options.capacity_bytes = random.between(8, 14) << 20;
  options.segment_bytes = 1 << 20;
  options.clients = 0;
  options.mounts = 1;
  options.log_ins = true;
  options.packs = random.chance(0.9);
  options.repair_after = options.scrub_period = std::chrono::minutes(10);
  options.archive = {};
  scenario.pools = {
      {.name = "strict", .create = true, .replicas = 3, .min_copies = 3, .groups = 1},
      {.name = "secret", .create = true, .replicas = 2, .groups = 1, .encrypted = true},
      {.name = "fast", .create = true, .replicas = 2, .groups = 1, .disk_class = "ssd"},
      {.name = "coded", .create = true, .groups = 1, .code = {2, 1}}};
  scenario.work = seconds(random.between(8, 16));
  return scenario;
}

Report simulate(const everything::Scenario& scenario, bool verbose) {
  return Comparison(scenario, verbose).run();
}

}  // namespace dfs::sim::foresight
