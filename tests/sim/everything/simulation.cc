#include "tests/sim/everything/simulation.h"

#include <deque>

#include "actors/monitor/rows/rows.h"
#include "messages/cluster/jobs.h"
#include "tests/sim/checkers.h"
#include "tests/sim/everything/auditor.h"
#include "tests/sim/everything/disaster.h"
#include "tests/sim/everything/ending.h"
#include "tests/sim/everything/exile.h"
#include "tests/sim/everything/folder_drill.h"
#include "tests/sim/everything/health_drill.h"
#include "tests/sim/everything/name_watch.h"
#include "tests/sim/everything/persons_drill.h"
#include "tests/sim/everything/place_watch.h"
#include "tests/sim/everything/rebuild_drill.h"
#include "tests/sim/everything/restore_ordeal.h"
#include "tests/sim/everything/safety_watch.h"
#include "tests/sim/everything/set_up.h"
#include "tests/sim/everything/thief.h"
#include "tests/sim/everything/vault_ordeal.h"
#include "tests/sim/mounts/audit.h"
#include "tests/sim/nemesis.h"
#include "tests/sim/vault/operator_kit.h"

namespace dfs::sim::everything {

namespace {

using std::chrono::seconds;

// A head that is killed loses what its table has not flushed. That may be all rows.
std::string cluster_id_of(Process& running_head) {
  const Result<ClusterRow> row = Rows(running_head.table()).require<ClusterRow>(keys::cluster());
  DFS_ASSERT(row.ok());
  return row->cluster;
}

// The time between two restores. Its checkers follow one log, so a restore ends them.
struct Era {
  Era(Stage& stage, Process& head)
      : cluster_id(cluster_id_of(head)),
        copies(stage.world, stage.cluster, stage.findings),
        safety(stage, copies, head),
        places(stage, copies, head),
        names(stage, copies, head),
        nemesis(stage.world, stage.cluster, copies, stage.options, stage.world.random().fork(),
                [](Process&) {}) {
    copies.begin_from(head);
  }
  const std::string cluster_id;
  CopiesChecker copies;
  SafetyWatch safety;
  PlaceWatch places;
  NameWatch names;
  Nemesis nemesis;
};

class Run {
 public:
  Run(const Scenario& scenario, bool verbose)
      : bucket_([this] { return world_.processes().front()->right_wall_ms(); },
                scenario.options.seed),
        stage_(scenario) {
    if (scenario.vault) drill_.emplace(stage_, bucket_, scenario.vault->check_period);
    if (scenario.vault) bucket_.habits = scenario.vault->habits;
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
      goes_on = goes_on && work(false) && (rescue == Rescue::vault ? burn() : lose_heads(rescue));
    }
    if (goes_on && lose_folders() && work(true)) end();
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
        !has_no_finding(stage_) || !stage_.must("making the tree", make_tree(stage_, operator_)) ||
        !stage_.must("adding a factor and a link", prepare_persons(stage_)) ||
        !stage_.must("seating the users", seat_users())) {
      return false;
    }
    if (!stage_.ticket.empty()) {
      Cluster::client(cluster_.operator_process()).set_ticket(stage_.ticket);
    }
    if (stage_.scenario.nearly_full && !stage_.must("the ballast", fill_nearly())) return false;
    return !drill_ || (drill_->add(stage_.scenario.vault->settings) && note_safe_point());
  }

  // No restore goes back before this point, because the ledger could not follow.
  bool note_safe_point() {
    if (!drill_) return true;
    bucket_.faults = {};
    world_.run_for(seconds(2));
    if (!stage_.must("resuming", release_tasks(stage_)) ||
        !stage_.must("a change", change_something()) || !drill_->await_point()) {
      return false;
    }
    safe_ms_ = drill_->watch->points().back().time_ms;
    bucket_.faults = stage_.scenario.vault->faults;
    return true;
  }

  // Pruning waits for a restore, so some runs have none.
  bool lose_folders() {
    if (!drill_ || world_.random().chance(0.4)) return true;
    if (!stage_.must("making the folders", folders_.make_folders()) || !note_safe_point())
      return false;
    bucket_.faults = {};
    stage_.must("losing the folders", folders_.lose_folders());
    bucket_.faults = stage_.scenario.vault->faults;
    return stage_.findings.good();
  }

  Done change_something() {
    DFS_AWAIT_OK(stage_.client().make_dir(stage_.ledger.fresh_name("/mark"), false));
    co_return Result<void>();
  }

  Done seat_users() {
    const std::vector<std::pair<Process*, Seat::Way>> ways = {
        {cluster_.clients().front(), Seat::Way::dfsctl},
        {cluster_.gateways().front(), Seat::Way::s3},
        {cluster_.mounts()[0], Seat::Way::mount},
        {cluster_.mounts()[1], Seat::Way::write_back_mount}};
    for (const auto& way : ways) {
      DFS_AWAIT_VALUE(const Seat seat, make_seat(stage_, way.second));
      users_.emplace_back(stage_, *way.first, seat, world_.random().fork());
      user_processes_.push_back(way.first);
    }
    user_processes_.push_back(cluster_.mounts().back());  // of the exile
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
    seat_users_again();
    operator_.begin();
    era_->nemesis.begin();
    if (is_last) begin_exile();
    let_users_work(stage_.scenario.work);
    for (int more = 0; more < 15 && exile_.is_under_way(); ++more) let_users_work(seconds(1));
    exile_.end();
    operator_.end();
    rob_archives(stage_);
    return end_users();
  }

  void begin_exile() {
    Random& random = world_.random();
    Process* const companion = random.chance(0.3) ? cluster_.mounts()[random.below(2)] : nullptr;
    exile_.begin(*cluster_.mounts().back(), companion);
  }

  void seat_users_again() {
    for (Process* process : user_processes_) process->out_of_service = false;
    cluster_.start_all();
  }

  void let_users_work(Duration time) {
    const Duration end = world_.now() + time;
    while (world_.now() < end && stage_.findings.good()) {
      for (User& user : users_) user.poll();
      exile_.poll();
      const std::string failure = cluster_.revive();
      if (!failure.empty()) stage_.findings.fault(failure);
      world_.run_for(std::chrono::milliseconds(100));
    }
  }

  bool end_users() {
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
    forget_era();
    Disaster disaster(stage_, world_.random().fork());
    disaster.strike(era_->cluster_id, backup);
    if (!end_harms()) return false;
    era_ = nullptr;
    if (!disaster.restore()) return false;
    if (drill_ && !stage_.must("showing the kit", show_kit(stage_.client(), stage_.saved_keys)))
      return false;
    return settle_heads() && check_promises() &&
           stage_.must("clearing the rubble", disaster.clear_rubble()) && note_safe_point();
  }

  void forget_era() {
    operator_.backups.clear();
    for (const auto& process : world_.processes()) {
      for (size_t i = 0; i < process->tables(); ++i) process->table(i).changed = nullptr;
    }
  }

  // The users work again while the content is still in the vault, and while the head restarts.
  bool burn() {
    forget_era();
    drill_->set_fire();
    if (!end_harms()) return false;
    era_ = nullptr;
    Random& random = world_.random();
    std::vector<VaultPoint> points = drill_->watch->points();
    std::erase_if(points, [this](const VaultPoint& point) { return point.time_ms < safe_ms_; });
    const int64_t until_ms = random.chance(0.5) ? random.pick(points).time_ms : INT64_MAX;
    const bool on_one = random.chance(0.7);
    const size_t nodes = on_one ? 1 : cluster_.storages().size();
    Result<int64_t> state_ms = drill_->restore(drill_->cluster(), nodes, until_ms);
    // A late request of the last prune may take an old point. The watch has judged that.
    if (state_ms.code() == Code::not_found && drill_->watch->points().front().time_ms > until_ms)
      state_ms = drill_->restore(drill_->cluster(), nodes);
    if (!state_ms) stage_.findings.fault("the restore fails: " + state_ms.error().describe());
    if (!state_ms) return false;
    stage_.count(until_ms == INT64_MAX ? "restores: from the vault"
                                       : "restores: to an earlier point");
    stage_.left_alone.clear();
    stage_.ledger.go_back_to(*state_ms);
    if (!stage_.scenario.vault->settings.history) {
      stage_.ledger.give_up(
          [](const Promise& each) { return each.kind == Promise::Kind::history; });
    }
    if (!stage_.must("slowing the fetch", slow_fetch())) return false;
    seat_users_again();
    let_users_work(seconds(2));
    Process& head = *cluster_.monitors().front();
    if (random.chance(0.5)) head.kill(Crash::machine);
    drill_->start_all_machines();
    let_users_work(seconds(1));
    // New files may have taken the room of content that is still in the vault.
    if (stage_.scenario.nearly_full) stage_.enlarge_disks(stage_.options.capacity_bytes);
    return end_users() && check_promises() && stage_.must("resuming", release_tasks(stage_)) &&
           drill_->await_home() && settle_heads() && check_counts() && note_safe_point();
  }

  Done slow_fetch() {
    const ControlTask limit{job::kFetch.id, TaskAction::limit, 20'000};
    DFS_AWAIT_OK(stage_.client().control_task(limit));
    co_return Result<void>();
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
    if (!stage_.must("judging the exile", exile_.judge()) || !note_safe_point()) return false;
    bucket_.faults = {};
    if (stage_.scenario.nearly_full &&
        !stage_.must("making room in a full cluster", thin_out_full_cluster(stage_))) {
      return false;
    }
    if (drill_ && !stage_.must("bringing the folders back", folders_.judge())) return false;
    if (!stage_.must("trying the factor and the link", judge_persons(stage_))) return false;
    return await_end_of_jobs(stage_) && era_->places.check_all_files() && check_promises() &&
           check_counts() && try_health() && harm_bucket() && lose_blocks() &&
           stage_.must("freeing all space", empty_cluster(stage_)) && is_healthy() &&
           (drill_ || has_no_finding(stage_)) && harm_time() && rebuild() && restore_rotten_files();
  }

  // A run with a vault has its own ordeals.
  bool try_health() { return drill_ || keeps_promises_of_health(stage_); }

  bool harm_bucket() {
    if (!drill_) return true;
    VaultOrdeal ordeal(stage_, bucket_, *drill_);
    return ordeal.rot_keys() && (world_.random().chance(0.7) || ordeal.withhold_keys());
  }

  // Only a vault with history has all that the ledger promises. The new copies need room.
  bool lose_blocks() {
    if (!drill_ || !stage_.scenario.vault->settings.history) return true;
    forget_era();
    era_ = nullptr;
    if (stage_.scenario.nearly_full) stage_.enlarge_disks(stage_.options.capacity_bytes);
    return VaultOrdeal(stage_, bucket_, *drill_).lose_blocks() && check_promises() &&
           check_counts();
  }

  // This comes last, because the ledger of the users cannot follow it.
  bool harm_time() {
    if (!drill_) return true;
    forget_era();
    era_ = nullptr;
    VaultOrdeal ordeal(stage_, bucket_, *drill_);
    return (world_.random().chance(0.6) || ordeal.return_to_past()) &&
           (world_.random().chance(0.85) || ordeal.set_clocks_back());
  }

  // The cluster is of no use afterwards.
  bool restore_rotten_files() { return !drill_ || RestoreOrdeal(stage_, *drill_).run(); }

  // A cluster with a vault would restore from that.
  bool rebuild() {
    if (drill_ || !stage_.scenario.formats) return true;
    forget_era();
    era_ = nullptr;
    return rebuild_amid_moves(stage_);
  }

  SimBucket bucket_;  // first: the heads use it until they end
  Stage stage_;
  World& world_ = stage_.world;
  Cluster& cluster_ = stage_.cluster;
  Checkers checkers_{world_, cluster_, stage_.options, stage_.findings};
  Operator operator_{stage_, world_.random().fork()};
  Exile exile_{stage_, world_.random().fork()};
  FolderDrill folders_{stage_};
  std::deque<User> users_;
  std::vector<Process*> user_processes_;
  std::deque<Era> eras_;  // the timers of a former nemesis may still fire
  Era* era_ = nullptr;    // null during a restore
  bool has_lost_disk_ = false;
  std::optional<VaultDrill> drill_;
  int64_t safe_ms_ = 0;
};

}  // namespace

Report simulate(const Scenario& scenario, bool verbose) {
  return Run(scenario, verbose).run();
}

}  // namespace dfs::sim::everything
