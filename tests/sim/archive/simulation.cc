#include "tests/sim/archive/simulation.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/recovery/restore_heads.h"
#include "tests/sim/archive/checker.h"
#include "tests/sim/checkers.h"
#include "tests/sim/mounts/audit.h"
#include "tests/sim/nemesis.h"

namespace dfs::sim {

namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The highest that any head had given out.
struct UsedNumbers {
  LogIndex index = 0;
  Ino ino = 0;
  ObjectId object = 0;
  Epoch epoch = 0;
};

class LossOfHeads {
 public:
  LossOfHeads(Options options, bool verbose)
      : options_(std::move(options)),
        world_(options_.seed),
        random_(world_.random().fork()),
        cluster_(world_, options_),
        copies_(world_, cluster_, before_),
        archive_(world_, cluster_, copies_, findings_),
        nemesis_(world_, cluster_, copies_, options_, world_.random().fork(), [](Process&) {}),
        shared_(world_, options_.shared_files, before_) {
    world_.verbose = verbose;
    world_.network().options() = options_.network;
    world_.pool_timing() = options_.pool;
    for (Process* client : cluster_.clients()) {
      workers_.push_back(std::make_unique<Worker>(*client, "/home of " + client->name(), options_,
                                                  world_.random().fork(), counter_, shared_,
                                                  before_));
    }
    world_.after_event = [this](Process* process) {
      if (process != nullptr) copies_.after_event(*process);
    };
    world_.network().on_send = [this](Process& from, const Envelope& envelope) {
      copies_.sent(from, envelope);
    };
  }
  ~LossOfHeads() {
    world_.after_event = nullptr;
    world_.network().on_send = nullptr;
  }

  Report run() {
    if (work() && lose_heads() && restore() && write_anew()) bring_back_former_heads();
    Report report;
    report.options = options_;
    report.findings = findings_;
    report.findings.operations = before_.operations;
    report.trace_hash = world_.trace_hash();
    report.harms = nemesis_.harms();
    report.copies_deleted = copies_.copies_deleted();
    report.simulated = world_.now();
    return report;
  }

 private:
  Client& client() { return Cluster::client(cluster_.checker()); }
  Process& first_head() { return *cluster_.monitors().front(); }

  template <class T>
  Result<T> await(Task<Result<T>> flow) {
    const auto outcome = std::make_shared<std::optional<Result<T>>>();
    const auto keep = [](Task<Result<T>> inner, auto place) -> Task<void> {
      Result<T> result = co_await inner;
      place->emplace(std::move(result));
    };
    client().scope().spawn(keep(std::move(flow), outcome));
    if (world_.run_until([&] { return outcome->has_value(); }, seconds(300))) return **outcome;
    return Error{Code::timeout, "it does not end"};
  }

  bool expect(bool holds, const std::string& fault) {
    if (!holds) findings_.fault(fault);
    return findings_.good();
  }

  // The checker looks at random moments, and right after a node has deleted a block.
  void work_for(Duration time, bool healthy) {
    Duration next_look = world_.now();
    uint64_t deleted = copies_.copies_deleted();
    for (const Duration end = world_.now() + time; world_.now() < end;) {
      for (const auto& worker : workers_) worker->poll();
      const std::string failure = cluster_.revive();
      if (!expect(failure.empty(), failure) || !before_.good()) return;
      world_.run_for(milliseconds(50));
      const bool has_deleted = copies_.copies_deleted() != deleted;
      deleted = copies_.copies_deleted();
      if (!has_deleted && world_.now() < next_look) continue;
      archive_.look(healthy);
      next_look = world_.now() + random_.between(milliseconds(500), milliseconds(4000));
    }
  }

  bool work() {
    cluster_.start_all();
    Checkers checkers(world_, cluster_, options_, findings_);
    if (!checkers.wait_until_healthy(seconds(60)) || !checkers.make_coded_pool()) return false;
    for (const auto& worker : workers_) worker->assign(options_.operations);
    const bool calm = !options_.faulty();
    work_for(seconds(3), calm);
    note_numbers(first_head().table());  // a kill may leave this table empty
    nemesis_.begin();
    work_for(random_.between(seconds(1), seconds(25)), calm);
    if (archive_.archived() == 0 || random_.chance(0.4)) {
      end_harms();
      // A keeper waits 20 s for an answer that the network has dropped.
      work_for(seconds(options_.network.drop_probability > 0 ? 20 : 12), calm);
      work_for(random_.between(seconds(1), seconds(12)), true);
    }
    for (const std::string& fault : before_.faults) findings_.fault(fault);
    return findings_.good();
  }

  void end_harms() {
    nemesis_.end();
    world_.run_for(options_.stay_away ? 3 * options_.repair_after : seconds(3));
    cluster_.start_all();
  }

  void note_numbers(Table& table) {
    Rows rows(table);
    const auto cluster = rows.get<ClusterRow>(keys::cluster());
    if (!*cluster) return;
    cluster_id_ = (*cluster)->cluster;
    used_.object = std::max(used_.object, (*cluster)->next_object);
    used_.epoch = std::max(used_.epoch, (*cluster)->map_epoch);
    used_.ino = std::max(used_.ino, rows.require<TreeRow>(keys::tree())->last_ino);
  }

  // From here on the models of the workers and of the copies no longer hold.
  bool lose_heads() {
    archive_.look(false);
    used_.index = archive_.applied();
    std::vector<Process*> lost = cluster_.monitors();
    for (Process* head : lost) {
      note_numbers(head->table());
      head->table().changed = nullptr;
    }
    lost.insert(lost.end(), cluster_.clients().begin(), cluster_.clients().end());
    for (Process* process : lost) {
      process->kill(Crash::machine);
      process->out_of_service = true;
    }
    cluster_.operator_process().kill(Crash::process);
    nodes_crashed_ = random_.chance(0.3);
    for (Process* node : cluster_.storages()) {
      if (nodes_crashed_) node->kill(Crash::machine);
    }
    if (random_.chance(0.7)) cluster_.replace_disk(first_head());
    end_harms();
    return findings_.good();
  }

  bool restore() {
    cluster_.restores = cluster_id_;
    first_head().start();
    world_.run_for(seconds(3));
    const RestoreOptions wanted{.nodes = 1};
    if (random_.chance(0.3)) interrupt_restore(wanted);
    const Result<RestoreSummary> done = await(restore_heads(client(), wanted));
    cluster_.restores.clear();
    if (!expect(done.ok(), "the restore fails: " + (done ? "" : done.error().describe()))) {
      return false;
    }
    findings_.files_checked = done->files;
    for (const std::string& warning : done->state.warnings) {
      expect(warning.find("did not report") != std::string::npos, "the restore warns: " + warning);
    }
    expect(nodes_crashed_ || done->state.index >= archive_.archived(),
           "the restore does not reach the end of the archive");
    expect(done->missing == 0, "files lack blocks after the restore");
    const std::string wrong = audit(first_head().table());
    return expect(wrong.empty(), wrong);
  }

  void interrupt_restore(const RestoreOptions& wanted) {
    const auto ignore = [](Task<Result<RestoreSummary>> flow) -> Task<void> {
      [[maybe_unused]] const Result<RestoreSummary> outcome = co_await flow;
    };
    client().scope().spawn(ignore(restore_heads(client(), wanted)));
    world_.run_for(random_.between(milliseconds(1), milliseconds(150)));
    for (Process* process : {&cluster_.checker(), &first_head()}) {
      process->kill(Crash::machine);
      process->start();
    }
    world_.run_for(seconds(3));
  }

  // The archive may name a node that was removed, and whose machine is a new node now.
  static bool all_have_room(const std::vector<NodeStatus>& nodes) {
    return std::ranges::all_of(nodes, [&nodes](const NodeStatus& node) {
      const auto succeeds = [&node](const NodeStatus& other) {
        return other.view.node > node.view.node && other.view.endpoint == node.view.endpoint;
      };
      return node.heartbeat.accepts_writes || std::ranges::any_of(nodes, succeeds);
    });
  }

  // The heads go by the last heartbeat. A broker repeats one from when the disk was full, or from
  // when the node stopped. The node corrects that when it has joined again. A real broker forgets
  // a heartbeat after 2 s, and ours keeps it.
  bool await_room() {
    for (const Duration end = world_.now() + seconds(5); world_.now() < end;) {
      const Result<ClusterStatus> status = await(client().status());
      if (status && all_have_room(status->nodes)) return true;
      world_.run_for(milliseconds(100));
    }
    return expect(false, "the restored heads take a node for full, although it has room");
  }

  bool write_anew() {
    if ((options_.fill_disks || options_.stop_orderly) && !await_room()) return false;
    const Content content{random_.next(), 100'000};
    const Result<TransferReport> put = await(client().put(make_source(content, false), kNew, {}));
    const Result<ClusterMap> map = await(client().map());
    if (!expect(put && map,
                "the restored cluster takes no file: " + (put ? "" : put.error().describe()))) {
      return false;
    }
    expect(put->receipt.index > used_.index, "a number of a log entry is used twice");
    expect(put->info.ino > used_.ino, "a number of an inode is used twice");
    expect(put->info.object >= used_.object, "a number of an object is used twice");
    return expect(map->epoch > used_.epoch, "an epoch is used twice");
  }

  // They have a majority, and the new head is away. So only the incarnation protects the client.
  void bring_back_former_heads() {
    first_head().kill(Crash::machine);
    for (Process* head : cluster_.monitors()) {
      if (head != &first_head()) head->start();
    }
    const Result<StatReply> early = await(ask_monitor(client(), Stat{kNew}));
    expect(is_retryable(early.code()), "a client believes a head from before the restore");
    const Result<MakeDirReply> made = await(ask_monitor(client(), MakeDir{"/by former heads"}));
    expect(is_retryable(made.code()), "a head from before the restore has changed something");
    first_head().start();
    world_.run_for(3 * options_.reclaim_period + options_.reclaim_grace + seconds(5));
    const Result<RestoreSummary> checked = await(restore_heads(client(), {.nodes = 1}));
    expect(checked && checked->missing == 0 && checked->state.phase == RestorePhase::none,
           "the restored cluster has lost blocks: " + (checked ? "" : checked.error().describe()));
    expect(await(ask_monitor(client(), Stat{kNew})).ok(), "the new file is gone");
  }

  static constexpr const char* kNew = "/after the restore";

  const Options options_;
  Findings findings_;
  Findings before_;  // of the workers and the copies, up to the loss
  Counter counter_;
  World world_;
  Random random_;
  Cluster cluster_;
  CopiesChecker copies_;
  ArchiveChecker archive_;
  Nemesis nemesis_;
  SharedFiles shared_;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::string cluster_id_;
  UsedNumbers used_;
  bool nodes_crashed_ = false;
};

}  // namespace

Report simulate_loss_of_heads(const Options& options, bool verbose) {
  return LossOfHeads(options, verbose).run();
}

}  // namespace dfs::sim
