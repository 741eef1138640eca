#include "actors/mount/common.h"

namespace dfs::mount {

namespace {

Task<void> run_and_fire(Task<void> work, Completion<bool>::Fire fire) {
  co_await work;
  fire(true);
}

}  // namespace

Task<void> MountCommon::wait_at_most(Duration limit, Task<void> work) {
  Completion<bool> ended;
  const struct Timer {
    Bus& bus;
    Bus::TimerId id;
    ~Timer() { bus.cancel(id); }
  } timer{bus, bus.after(limit, [fire = ended.fire()] { fire(false); })};
  background.spawn(run_and_fire(std::move(work), ended.fire()));
  [[maybe_unused]] const bool in_time = co_await ended;
}

}  // namespace dfs::mount
