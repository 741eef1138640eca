#include "tests/sim/simulation.h"

#include <memory>
#include <vector>

#include "actors/monitor/rows/pack_rows.h"
#include "tests/sim/buckets/workload.h"
#include "tests/sim/checkers.h"
#include "tests/sim/cluster.h"
#include "tests/sim/copies_checker.h"
#include "tests/sim/locks/checker.h"
#include "tests/sim/locks/workload.h"
#include "tests/sim/mounts/audit.h"
#include "tests/sim/mounts/programs.h"
#include "tests/sim/nemesis.h"
#include "tests/sim/network.h"
#include "tests/sim/raft_checker.h"
#include "tests/sim/shared_files.h"
#include "tests/sim/world.h"

namespace dfs::sim {

using std::chrono::milliseconds;
using std::chrono::seconds;

namespace {

class Simulation {
 public:
  Simulation(Options options, bool verbose)
      : options_(std::move(options)),
        world_(options_.seed),
        cluster_(world_, options_),
        raft_checker_(findings_),
        lock_checker_(findings_),
        copies_(world_, cluster_, findings_),
        nemesis_(world_, cluster_, copies_, options_, world_.random().fork(),
                 [this](Process& head) {
                   raft_checker_.disk_replaced(head);
                   copies_.disk_replaced(head);
                 }),
        shared_(world_, options_.shared_files, findings_),
        checkers_(world_, cluster_, options_, findings_) {
    world_.verbose = verbose;
    world_.network().options() = options_.network;
    world_.pool_timing() = options_.pool;
    for (Process* client : cluster_.clients()) {
      const std::string home = "/home of " + client->name();
      workers_.push_back(std::make_unique<Worker>(*client, home, options_, world_.random().fork(),
                                                  counter_, shared_, findings_));
    }
    for (Process* locker : cluster_.lockers()) {
      lockers_.push_back(std::make_unique<LockWorker>(*locker, options_, world_.random().fork(),
                                                      lock_checker_, findings_));
    }
    for (Process* machine : cluster_.mounts()) {
      mounts_.push_back(std::make_unique<MountWorker>(*machine, options_, world_.random().fork(),
                                                      promises_, stage_));
    }
    for (Process* gateway : cluster_.gateways()) {
      gateways_.push_back(std::make_unique<BucketWorker>(*gateway, options_, world_.random().fork(),
                                                         buckets_, findings_));
    }
    if (!mounts_.empty())
      copies_.applied = [this](const Batch& batch) { stage_.leases.take(batch); };
    world_.after_event = [this](Process* process) {
      if (process == nullptr) return;
      copies_.after_event(*process);
      stage_.leases.after_event(*process);
      if (!cluster_.is_monitor(*process)) return;
      if (const Replica* const head = Cluster::replica(*process)) {
        raft_checker_.after_event(*process, *head);
      }
    };
    world_.network().on_send = [this](Process& from, const Envelope& envelope) {
      copies_.sent(from, envelope);
      if (!cluster_.is_monitor(from)) return;
      if (options_.harm_one_mount) stage_.leases.sent(envelope, world_.now(), nemesis_.harms());
      if (const Replica* const head = Cluster::replica(from)) {
        raft_checker_.sent(from, *head, envelope);
      }
    };
  }

  ~Simulation() {
    world_.after_event = nullptr;
    world_.network().on_send = nullptr;
  }

  Report run() {
    if (live()) check();
    Report report;
    report.options = options_;
    report.findings = findings_;
    report.trace_hash = world_.trace_hash();
    report.events = world_.events();
    report.messages = world_.network().messages();
    report.harms = nemesis_.harms();
    report.copies_harmed = copies_.copies_harmed();
    report.copies_deleted = copies_.copies_deleted();
    report.holders_dropped = copies_.holders_dropped();
    report.objects_moved = copies_.records().objects_moved();
    report.leaders = raft_checker_.leaders();
    report.snapshots = raft_checker_.snapshots();
    report.undecided = shared_.undecided() + lock_checker_.undecided();
    report.locks = lock_checker_.grants();
    report.simulated = world_.now();
    return report;
  }

 private:
  bool live() {
    cluster_.start_all();
    if (options_.faults_from_start) {
      nemesis_.begin();
    } else if (!checkers_.wait_until_healthy(seconds(60)) || !checkers_.make_coded_pool()) {
      return false;
    }

    // Safety: whatever happens, nothing that was acknowledged is wrong.
    for (const auto& worker : workers_) {
      worker->strict = !options_.faulty();
      worker->assign(options_.operations);
    }
    for (const auto& locker : lockers_) {
      locker->strict = !options_.faulty();
      locker->assign(options_.lock_operations);
    }
    for (const auto& mount : mounts_) {
      mount->strict = !options_.faulty();
      mount->assign(options_.lock_operations);
    }
    for (const auto& gateway : gateways_) {
      gateway->strict = !options_.faulty();
      gateway->assign(options_.lock_operations);
    }
    if (!options_.faults_from_start) nemesis_.begin();
    if (options_.moves) nemesis_.keep_moving();
    work(seconds(600));
    if (!findings_.good()) return false;

    // Liveness: when nothing fails any more, everything must soon be well.
    nemesis_.end();
    world_.run_for(seconds(3));  // who was asked to stop still does so
    cluster_.start_all();
    if (!finish_changes() || !checkers_.wait_until_healthy(seconds(60))) return false;
    if (!settle_heads() || !await_blocks()) return false;
    if (!work(seconds(300))) return false;
    for (const auto& worker : workers_) {
      worker->strict = true;
      worker->assign(options_.operations_healed);
    }
    for (const auto& locker : lockers_) {
      locker->strict = true;
      locker->assign(options_.operations_healed);
    }
    for (const auto& mount : mounts_) {
      mount->strict = true;
      mount->assign(options_.operations_healed);
    }
    for (const auto& gateway : gateways_) {
      gateway->strict = true;
      gateway->assign(options_.operations_healed);
    }
    if (!work(seconds(300))) return false;
    if (!mounts_.empty()) end_mounts();
    if (!gateways_.empty()) end_buckets();
    world_.run_for(seconds(5));
    if (options_.packs) await_packer();
    return findings_.good() && settle() && checkers_.wait_until_unlocked();
  }

  // Their machines crash right after the last call. The heads must let go of all that they held.
  void end_mounts() {
    for (Process* machine : cluster_.mounts()) {
      machine->kill(Crash::machine);
      machine->out_of_service = true;
    }
    const std::string held = {keys::kMount,     keys::kEndedMount, keys::kHeldFile,
                              keys::kFileLocks, keys::kNameless,   keys::kLease};
    for (int waited = 0; waited < 120; ++waited) {
      world_.run_for(seconds(1));
      Process* const leader = cluster_.leader();
      if (leader != nullptr && count_rows(leader->table(), held) == 0) return;
    }
    findings_.fault("the heads still hold something for mounts that are dead");
  }

  void await_packer() {
    for (int waited = 0; waited < 120 && findings_.good(); ++waited) {
      world_.run_for(seconds(1));
      if (cluster_.leader() == nullptr) continue;
      Rows rows(cluster_.leader()->table());
      const Packing state = packing_of(rows)->state;
      if (state.waiting == 0 && state.to_rewrite == 0) return;
    }
    if (findings_.good()) findings_.fault("the packer does not finish its work");
  }

  void check_packs_sometimes() {
    Process* const leader = cluster_.leader();
    if (!options_.packs || leader == nullptr || world_.now() < next_audit_) return;
    next_audit_ = world_.now() + seconds(2);
    const std::string wrong = audit_packs(leader->table());
    if (!wrong.empty()) findings_.fault(wrong);
  }

  void check_mounts() {
    Client& client = Cluster::client(cluster_.checker());
    bool done = false;
    client.scope().spawn(promises_.check(client, findings_, &done));
    DFS_ASSERT(world_.run_until([&] { return done; }, std::chrono::hours(1)));
  }

  // Keys must outlive their history. Their pieces must die with them; settle() sees the blocks go.
  void end_buckets() {
    if (!outlast_history() || !settle()) return;
    Client& client = Cluster::client(cluster_.checker());
    bool done = false;
    client.scope().spawn(buckets_.check(client, findings_, &done));
    DFS_ASSERT(world_.run_until([&] { return done; }, std::chrono::hours(1)));
    if (!findings_.good() || !outlast_history()) return;
    for (const ObjectId piece : buckets_.pieces) {
      if (!copies_.records().live().contains(piece)) continue;
      return findings_.fault("object " + std::to_string(piece) + " outlives its bucket");
    }
  }

  bool outlast_history() {
    const std::string past = {keys::kOrphan, keys::history_since(0)[0], keys::kDeadIndex};
    for (int waited = 0; waited < 1200; ++waited) {
      world_.run_for(seconds(1));
      Process* const leader = cluster_.leader();
      if (leader != nullptr && count_rows(leader->table(), past) == 0) return true;
    }
    findings_.fault("history does not expire");
    return false;
  }

  // The last good copy of a block may be on a node that has left its group. That node hands it back
  // when its reclaimer next tries to drop it.
  bool await_blocks() {
    for (int waited = 0; waited < 60; ++waited) {
      if (copies_.all_within_reach()) return true;
      world_.run_for(seconds(1));
    }
    findings_.fault("a block does not come back to the members of its group");
    return false;
  }

  bool settle_heads() {
    if (world_.run_until([this] { return cluster_.heads_settled(); }, seconds(60))) return true;
    findings_.fault("a head does not vote although nothing fails any more");
    return false;
  }

  // Every block comes to be where it belongs, and nothing else stays. What is younger than a grace
  // time is left alone, by clocks that may have jumped.
  bool settle() {
    const Duration limit = options_.jump_clocks ? seconds(1200) : seconds(240);
    const Duration end = world_.now() + limit;
    std::string why = copies_.unsettled();
    while (!why.empty() && world_.now() < end && findings_.good()) {
      world_.run_for(milliseconds(500));
      why = copies_.unsettled();
    }
    if (!why.empty() && findings_.good()) findings_.fault("the copies do not settle: " + why);
    return findings_.good() && checkers_.wait_until_healthy(seconds(10));
  }

  // Lets the workers work until they are done. False when they are not in time, or found a fault.
  bool work(Duration limit) {
    const Duration end = world_.now() + limit;
    while (world_.now() < end && findings_.good()) {
      bool done = true;
      for (const auto& worker : workers_) {
        worker->poll();
        done = done && worker->done();
      }
      for (const auto& locker : lockers_) {
        locker->poll();
        done = done && locker->done();
      }
      for (const auto& mount : mounts_) {
        mount->poll();
        done = done && mount->done();
      }
      for (const auto& gateway : gateways_) {
        gateway->poll();
        done = done && gateway->done();
      }
      if (done) return true;
      check_packs_sometimes();
      if (options_.code.is_set()) copies_.check_shards();
      const std::string failure = cluster_.revive();
      if (!failure.empty()) findings_.fault(failure);
      world_.run_for(milliseconds(50));
    }
    if (findings_.good() && !nemesis_.active()) findings_.fault("an operation does not end");
    return false;
  }

  // What the operator began with the heads comes to its end.
  bool finish_changes() {
    if (world_.run_until([this] { return nemesis_.idle(); }, seconds(120))) return true;
    findings_.fault("what the operator began does not end although nothing fails any more");
    return false;
  }

  void check() {
    for (const auto& worker : workers_) {
      checkers_.check_files(*worker);
      checkers_.check_snapshots(*worker);
      if (!findings_.good()) return;
    }
    checkers_.check_counter(counter_);
    checkers_.check_shared(shared_);
    checkers_.check_copies();
    copies_.check_contents();
    checkers_.check_limits();
    lock_checker_.check();
    if (!mounts_.empty()) check_mounts();
    const std::string wrong = audit(cluster_.monitors().front()->table());
    if (!wrong.empty()) findings_.fault(wrong);
  }

  const Options options_;
  Findings findings_;
  Duration next_audit_ = {};
  Counter counter_;
  MountPromises promises_;
  MountStage stage_{findings_};
  BucketPromises buckets_;
  World world_;
  Cluster cluster_;
  RaftChecker raft_checker_;
  LockChecker lock_checker_;
  CopiesChecker copies_;
  Nemesis nemesis_;
  SharedFiles shared_;
  Checkers checkers_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::vector<std::unique_ptr<LockWorker>> lockers_;
  std::vector<std::unique_ptr<MountWorker>> mounts_;
  std::vector<std::unique_ptr<BucketWorker>> gateways_;
};

}  // namespace

Report simulate(const Options& options, bool verbose) {
  return Simulation(options, verbose).run();
}

}  // namespace dfs::sim
