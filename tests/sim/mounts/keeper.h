// Ends the worker of a simulated mount at random moments, and starts its successor. A worker dies
// before or after a message that it sends, before an answer to the kernel, or while it waits.
#pragma once

#include "tests/sim/mounts/kept_memory.h"
#include "tests/sim/mounts/lease_checker.h"
#include "tests/sim/mounts/page_cache.h"

namespace dfs::sim {

// What dies with a worker.
struct KeptWorker {
  KeptWorker(Client& client, PageCache& kernel, const mount::MountSettings& settings)
      : system(client, kernel, settings) {}

  mount::FileSystem system;
  mount::InheritedHandles open;  // by the number of the call that opened them
};

// What the mounts of a simulation share. It must outlive the world.
struct MountStage {
  Findings& findings;
  LeaseChecker leases{findings};
  MemoryViews views = {};
};

class SimKeeper {
 public:
  // `mortality`: the chance that a worker dies at one of its moments.
  SimKeeper(Process& process, mount::MountSettings settings, double mortality, Random random,
            MountStage& stage);
  ~SimKeeper();
  SimKeeper(const SimKeeper&) = delete;
  SimKeeper& operator=(const SimKeeper&) = delete;

  Task<Result<void>> start();
  // The reference is good until the caller waits.
  mount::MountCommon& common() { return worker_->system.common(); }
  Ino root() const { return worker_->system.root(); }

  // One call of the kernel; the caller makes them one after the other. Each successor repeats the
  // flow under the same number, until a worker has answered.
  template <class T>
  Task<Result<T>> call(std::function<Task<Result<T>>(KeptWorker&, const mount::Who&)> flow) {
    const mount::Who who{.call = last_call_ += 2};
    std::optional<Result<T>> answer;
    const struct Running {
      TaskScope& scope;
      ~Running() { scope.clear(); }
    } running{call_};
    for (repeats_ = 0; !answer; ++repeats_) {
      while (!serves()) DFS_AWAIT(changed_.wait());
      if (repeats_ > 0) ++stage_.findings.tally["a successor repeats a call"];
      call_.spawn(serve(flow(*worker_, who), who.call, answer));
      while (!answer && call_.size() > 0) DFS_AWAIT(changed_.wait());
    }
    repeats_ = 0;
    co_return std::move(*answer);
  }
  // The kernel's release of a file or a directory. Nobody waits for it.
  void release(uint64_t handle);
  // The worker will very likely die during the next call, unless it is immortal.
  void aim_at_next_call() { is_aimed_at_ = true; }

  PageCache kernel;

 private:
  template <class T>
  Task<void> serve(Task<Result<T>> flow, uint64_t id, std::optional<Result<T>>& answer) {
    Result<T> result = co_await flow;
    if (answers(id)) answer.emplace(std::move(result));
    wake_soon();
  }
  bool serves() const { return is_ready_ && !is_dead_; }
  bool answers(uint64_t id);
  bool sends(Envelope& envelope);
  bool survives_moment();
  void make_worker();
  void send_releases();
  void wake_soon();
  Task<void> replace_worker();
  Task<void> pass_time();

  Process& process_;
  SimBus& bus_;
  Client& client_;
  const mount::MountSettings settings_;
  const double mortality_;
  Random random_;
  MountStage& stage_;
  const Descriptor memory_ = make_kept_memory();
  MemoryView* view_ = nullptr;
  uint64_t last_call_ = 0;
  uint32_t restarts_ = 0;
  uint32_t repeats_ = 0;  // of the present call
  bool is_mortal_ = false;
  bool is_aimed_at_ = false;
  bool is_dead_ = false;
  bool is_ready_ = false;
  std::deque<uint64_t> released_;
  Signal changed_;
  std::unique_ptr<KeptWorker> worker_;
  TaskScope call_;
  TaskScope own_;
};

}  // namespace dfs::sim
