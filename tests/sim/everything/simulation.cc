#include "tests/sim/everything/simulation.h"

#include <deque>

#include "tests/sim/checkers.h"
#include "tests/sim/everything/auditor.h"
#include "tests/sim/everything/disaster.h"
#include "tests/sim/everything/ending.h"
#include "tests/sim/everything/safety_watch.h"
#include "tests/sim/everything/set_up.h"
#include "tests/sim/mounts/audit.h"
#include "tests/sim/nemesis.h"

namespace dfs::sim::everything {

namespace {

using std::chrono::seconds;

// The time between two restores. Its checkers follow one log, so a restore ends them.
struct Era {
  Era(Stage& stage, Process& head)
      : copies(stage.world, stage.cluster, stage.findings),
        safety(stage, copies, head),
        nemesis(stage.world, stage.cluster, copies, stage.options, stage.world.random().fork(),
                [](Process&) {}) {
    copies.begin_from(head);
  }
  CopiesChecker copies;
  SafetyWatch safety;
  Nemesis nemesis;
};

class Run {
 public:
  Run(const Scenario& scenario, bool verbose) : stage_(scenario) {
    world_.verbose = verbose;
    world_.after_event = [this](Process* process) {
      if (process != nullptr && era_ != nullptr) era_->copies.after_event(*process);
    };
    world_.on_log = [this](Level level, std::string_view event) {
      if (level >= Level::warn) stage_.count("logged: " + std::string(event));
    };
  }
  ~Run() {
    world_.after_event = nullptr;
    world_.on_log = nullptr;
  }

  Report run() {
    bool goes_on = set_up();
    for (const Rescue rescue : stage_.scenario.rescues) {
      goes_on = goes_on && work(false) && lose_heads(rescue);
    }
    if (goes_on && work(true)) end();
    Report report;
    report.options = stage_.options;
    report.findings = stage_.findings;
    report.trace_hash = world_.trace_hash();
    report.events = world_.events();
    for (const Era& era : eras_) report.harms += era.nemesis.harms();
    report.simulated = world_.now();
    return report;
  }

 private:
  bool is_healthy() { return checkers_.wait_until_healthy(seconds(120)); }

  bool set_up() {
    cluster_.start_all();
    if (stage_.options.log_ins && !stage_.must("the log-in", log_in_as_administrator(stage_))) {
      return false;
    }
    if (!is_healthy() || !stage_.must("making the pools", make_pools(stage_)) || !is_healthy() ||
        !stage_.must("making the tree", make_tree(stage_, operator_)) ||
        !stage_.must("seating the users", seat_users())) {
      return false;
    }
    if (!stage_.ticket.empty()) {
      Cluster::client(cluster_.operator_process()).set_ticket(stage_.ticket);
    }
    return !stage_.scenario.nearly_full || stage_.must("the ballast", fill_nearly());
  }

  Done seat_users() {
    const std::vector<std::pair<Process*, Seat::Way>> ways = {
        {cluster_.clients().front(), Seat::Way::dfsctl},
        {cluster_.gateways().front(), Seat::Way::s3},
        {cluster_.mounts().front(), Seat::Way::mount},
        {cluster_.mounts().back(), Seat::Way::write_back_mount}};
    for (const auto& way : ways) {
      DFS_AWAIT_VALUE(const Seat seat, make_seat(stage_, way.second));
      users_.emplace_back(stage_, *way.first, seat, world_.random().fork());
      user_processes_.push_back(way.first);
    }
    co_return Result<void>();
  }

  Done fill_nearly() {
    DFS_AWAIT_OK(add_ballast(stage_, stage_.options.capacity_bytes * 6 / 10));
    co_return Result<void>();
  }

  // A lost disk makes the operator change the nodes, so only the last era has one.
  bool work(bool is_last) {
    era_ = &eras_.emplace_back(stage_, *cluster_.monitors().front());
    if (is_last && stage_.scenario.loses_moved_copy) {
      era_->safety.moved_to = [this](Process& node) { lose_disk_soon(node); };
    }
    world_.network().options() = stage_.options.network;
    world_.pool_timing() = stage_.options.pool;
    for (Process* process : user_processes_) process->out_of_service = false;
    cluster_.start_all();
    operator_.begin();
    era_->nemesis.begin();
    const Duration end = world_.now() + stage_.scenario.work;
    while (world_.now() < end && stage_.findings.good()) {
      for (User& user : users_) user.poll();
      const std::string failure = cluster_.revive();
      if (!failure.empty()) stage_.findings.fault(failure);
      world_.run_for(std::chrono::milliseconds(100));
    }
    operator_.end();
    for (Process* process : user_processes_) {
      process->kill(Crash::machine);
      process->out_of_service = true;
    }
    return stage_.findings.good();
  }

  // No process may be killed from inside an actor.
  void lose_disk_soon(Process& node) {
    world_.after(Duration::zero(), [this, &node] {
      if (has_lost_disk_ || !era_->nemesis.lose_disk(node)) return;
      has_lost_disk_ = true;
      stage_.count("harms: a disk is lost right after a move");
    });
  }

  bool end_harms() {
    era_->nemesis.end();
    world_.run_for(seconds(3));  // who was asked to stop still does so
    cluster_.start_all();
    if (!world_.run_until([this] { return era_->nemesis.idle(); }, seconds(120))) {
      stage_.findings.fault("a change of the nodes does not end although nothing fails any more");
    }
    return stage_.findings.good();
  }

  // Each backup is used once, because the next restore must not undo this one.
  bool lose_heads(Rescue rescue) {
    std::string backup;
    if (rescue == Rescue::backup && !operator_.backups.empty()) {
      backup = world_.random().pick(operator_.backups);
    }
    operator_.backups.clear();
    for (const auto& process : world_.processes()) {
      for (size_t i = 0; i < process->tables(); ++i) process->table(i).changed = nullptr;
    }
    Disaster disaster(stage_, world_.random().fork());
    disaster.strike(backup);
    if (!end_harms()) return false;
    era_ = nullptr;
    return disaster.restore() && settle_heads() && check_promises() &&
           stage_.must("clearing the rubble", disaster.clear_rubble());
  }

  bool settle_heads() {
    if (world_.run_until([this] { return cluster_.heads_settled(); }, seconds(60))) return true;
    stage_.findings.fault("a head does not vote although nothing fails any more");
    return false;
  }

  bool check_promises() { return stage_.must("the audit", audit_all_promises(stage_)); }

  bool check_counts() {
    const std::string wrong = audit(cluster_.monitors().front()->table());
    if (!wrong.empty()) stage_.findings.fault(wrong);
    return wrong.empty();
  }

  bool end() {
    if (!end_harms() || !settle_heads() || !stage_.must("resuming", release_tasks(stage_))) {
      return false;
    }
    if (stage_.scenario.nearly_full &&
        !stage_.must("making room in a full cluster", thin_out_full_cluster(stage_))) {
      return false;
    }
    return stage_.must("waiting for the end of the jobs", await_end_of_jobs(stage_)) &&
           check_promises() && check_counts() &&
           stage_.must("freeing all space", empty_cluster(stage_)) && is_healthy();
  }

  Stage stage_;
  World& world_ = stage_.world;
  Cluster& cluster_ = stage_.cluster;
  Checkers checkers_{world_, cluster_, stage_.options, stage_.findings};
  Operator operator_{stage_, world_.random().fork()};
  std::deque<User> users_;
  std::vector<Process*> user_processes_;
  std::deque<Era> eras_;  // the timers of a former nemesis may still fire
  Era* era_ = nullptr;    // null during a restore
  bool has_lost_disk_ = false;
};

}  // namespace

Report simulate(const Scenario& scenario, bool verbose) {
  return Run(scenario, verbose).run();
}

}  // namespace dfs::sim::everything
