#include "tests/sim/everything/rebuild_drill.h"

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "messages/cluster/moves.h"
#include "tests/noise.h"
#include "tests/shrinking.h"
#include "tests/sim/everything/set_up.h"

namespace dfs::sim::everything {

namespace {

class RebuildDrill {
 public:
  explicit RebuildDrill(Stage& stage) : stage_(stage), random_(stage.world.random().fork()) {}

  bool run() {
    if (!stage_.must("writing before the rebuild", write_and_move())) return false;
    stage_.world.run_for(std::chrono::milliseconds(random_.below(4u << random_.below(11))));
    lose_heads();
    if (stage_.options.log_ins && !stage_.must("the log-in", log_in_as_administrator(stage_)))
      return false;
    return stage_.must("the rebuild", rebuild_and_read());
  }

 private:
  Done switch_pool(std::string name, bool compress) {
    const PoolSwitch to = compress ? PoolSwitch::on : PoolSwitch::off;
    const SetPool change{.name = name, .compress = to, .frames = to};
    DFS_AWAIT_OK(stage_.client().set_pool(change));
    co_return Result<void>();
  }

  Done write_in(std::string pool) {
    const SetAttributes folder{.path = "/rebuilt/" + pool, .set_pool = true, .pool = pool};
    DFS_AWAIT_OK(stage_.client().make_dir(folder.path, true));
    DFS_AWAIT_OK(stage_.client().set_attributes(folder));
    const bool compress = random_.chance(0.5);
    DFS_AWAIT_OK(switch_pool(pool, compress));
    const std::string path = folder.path + "/f";
    const size_t size = random_.between(70'000, 140'000);
    files_[path] = shrinking(noise(random_.next(), size), random_.below(size));
    const auto source = std::make_shared<MemorySource>(files_[path]);
    DFS_AWAIT_OK(stage_.client().put(source, path, TransferOptions()));
    co_return DFS_AWAIT(switch_pool(pool, !compress));
  }

  Done write_and_move() {
    DFS_AWAIT_VALUE(const ClusterStatus status, stage_.client().status());
    identity_ = status.cluster;
    for (const PoolView& pool : status.pools) {
      if (!pool.retired) DFS_AWAIT_OK(write_in(pool.name));
    }
    DFS_AWAIT_VALUE(const PoolKeyList exported, stage_.client().export_pool_keys(""));
    options_.keys = exported.keys;
    const MovePath order{"/rebuilt", ""};
    DFS_AWAIT_OK(ask_monitor(stage_.client(), order));
    co_return Result<void>();
  }

  void lose_heads() {
    Cluster& cluster = stage_.cluster;
    for (Process* head : cluster.monitors()) {
      head->kill(Crash::machine);
      head->out_of_service = head != cluster.monitors().front();
      cluster.replace_disk(*head);
    }
    // The manual demands this, because a broker repeats the former keys of tickets.
    if (stage_.options.log_ins) {
      for (Process* broker : cluster.brokers()) broker->kill(Crash::process);
    }
    cluster.rebuilds = identity_;
    cluster.first_password.clear();
    cluster.hand_out(stage_.saved_keys);
    cluster.checker().kill(Crash::process);
    cluster.start_all();
    stage_.world.run_for(std::chrono::seconds(10));
  }

  Done rebuild_and_read() {
    options_.nodes = stage_.options.storages;
    DFS_AWAIT_VALUE(const RebuildSummary summary, stage_.client().rebuild(options_));
    stage_.count("formats: a rebuild finds both formats of a file", summary.lost);
    for (const auto& file : files_) {
      const auto sink = std::make_shared<MemorySink>();
      DFS_AWAIT_OK(stage_.client().get(file.first, sink, TransferOptions()));
      if (sink->bytes() != file.second) co_return Error{Code::corrupt, file.first + " has changed"};
      stage_.count("formats: a file passes a rebuild");
    }
    co_return Result<void>();
  }

  Stage& stage_;
  Random random_;
  std::string identity_;
  RebuildOptions options_;
  std::map<std::string, std::string> files_;
};

}  // namespace

bool rebuild_amid_moves(Stage& stage) {
  return RebuildDrill(stage).run();
}

}  // namespace dfs::sim::everything
