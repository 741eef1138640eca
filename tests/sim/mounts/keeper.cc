#include "tests/sim/mounts/keeper.h"

#include "tests/sim/cluster.h"
#include "tests/sim/sim_bus.h"
#include "tests/sim/world.h"

namespace dfs::sim {

namespace {

constexpr double kAimedMortality = 0.4;
// A call that sends hundreds of messages would lose each worker. So a later one is spared.
constexpr uint32_t kRepeatsMax = 100;

Task<void> notify_later(Bus& bus, Signal& signal) {
  DFS_AWAIT(sleep(bus, Duration::zero()));
  signal.notify();
}

}  // namespace

SimKeeper::SimKeeper(Process& process, mount::MountSettings settings, double mortality,
                     Random random, MountStage& stage)
    : kernel(process.bus()),
      process_(process),
      bus_(process.bus()),
      client_(Cluster::client(process)),
      settings_(std::move(settings)),
      mortality_(mortality),
      random_(random),
      stage_(stage) {
  kernel.can_expire_names = random_.chance(0.8);
  make_worker();
  bus_.may_send = [this](Envelope& envelope) { return sends(envelope); };
}

SimKeeper::~SimKeeper() {
  bus_.may_send = nullptr;
  stage_.leases.watch(process_, nullptr);
}

void SimKeeper::make_worker() {
  view_ = &stage_.views.emplace_back(memory_);
  worker_ = std::make_unique<KeptWorker>(client_, kernel, settings_);
  common().session.notebook.open(view_->bytes());
  stage_.leases.watch(process_, &common().heads);
}

Task<Result<void>> SimKeeper::start() {
  DFS_AWAIT_OK(worker_->system.start());
  is_mortal_ = is_ready_ = true;
  own_.spawn(pass_time());
  co_return Result<void>();
}

// The dead worker runs on until this event has ended. Neither its notes nor its messages get out.
bool SimKeeper::survives_moment() {
  if (is_dead_) return false;
  if (!is_mortal_ || mortality_ == 0 || repeats_ >= kRepeatsMax) return true;
  if (!random_.chance(is_aimed_at_ ? kAimedMortality : mortality_)) return true;
  process_.world().trace("worker dies", process_.name(), restarts_);
  ++stage_.findings.tally[is_ready_ ? "a worker dies" : "a successor dies in its takeover"];
  is_dead_ = true;
  is_aimed_at_ = false;
  view_->detach(memory_);
  stage_.leases.watch(process_, nullptr);
  own_.spawn(replace_worker());
  return false;
}

// A real socket copies the bytes too. The successor may use their place for others.
bool SimKeeper::sends(Envelope& envelope) {
  if (is_dead_) return false;
  if (!envelope.payload.empty()) {
    envelope.payload = Payload::of(std::string(envelope.payload.view()));
  }
  return survives_moment() || random_.chance(0.7);
}

bool SimKeeper::answers(uint64_t id) {
  if (!survives_moment()) return false;
  is_aimed_at_ = false;
  common().heads.once.forget_call(id);
  common().session.notebook.commit();
  return true;
}

Task<void> SimKeeper::pass_time() {
  while (true) {
    DFS_AWAIT(sleep(bus_, random_.between(Duration::zero(), std::chrono::milliseconds(500))));
    survives_moment();
  }
}

Task<void> SimKeeper::replace_worker() {
  DFS_AWAIT(sleep(bus_, Duration::zero()));
  call_.clear();
  worker_.reset();
  is_dead_ = is_mortal_ = is_ready_ = false;
  make_worker();
  worker_->open = worker_->system.inherit(++restarts_);
  const std::chrono::milliseconds longest(random_.chance(0.1) ? 1000 : 50);
  DFS_AWAIT(sleep(bus_, random_.between(Duration::zero(), longest)));
  is_mortal_ = true;
  worker_->system.take_over([this] {
    if (is_dead_) return;
    is_ready_ = true;
    send_releases();
    wake_soon();
  });
}

void SimKeeper::release(uint64_t handle) {
  released_.push_back(handle);
  send_releases();
}

void SimKeeper::send_releases() {
  while (serves() && !released_.empty()) {
    worker_->open.files.erase(released_.front());
    worker_->open.directories.erase(released_.front());
    if (is_dead_) return;
    common().session.notebook.commit();
    released_.pop_front();
  }
}

// A program must not go on inside a flow of the worker.
void SimKeeper::wake_soon() {
  own_.spawn(notify_later(bus_, changed_));
}

}  // namespace dfs::sim
