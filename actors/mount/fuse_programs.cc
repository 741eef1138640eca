// What a FuseDevice finds out about the programs that call. Other threads read /proc for it.
#include <poll.h>

#include "actors/mount/fuse_device.h"
#include "actors/mount/processes.h"

namespace dfs::mount {

namespace {

enum LookKind : uint8_t { kAtThread, kAtMachine };

constexpr Duration kLookPause = std::chrono::milliseconds(1);
// Another thread of the program may hold the lock of its memory while it waits for this mount.
constexpr Duration kLookWaitMax = std::chrono::seconds(5);
constexpr Duration kSearchWaitMax = std::chrono::seconds(1);  // all answers of the heads wait
constexpr size_t kLooksAtThreadMax = 64;                      // at once
constexpr int kLooksAtProgramMax = 1000;
constexpr int kLooksAtBusyProgramMax = 10;

bool is_readable(int descriptor) {
  pollfd polled{descriptor, POLLIN, 0};
  return ::poll(&polled, 1, 0) > 0 && (polled.revents & POLLIN) != 0;
}

bool changes_nothing(uint32_t pid) {
  const std::optional<CallEffect> effect = effect_of_program(pid);
  return effect == CallEffect::looks || effect == CallEffect::reads;
}

// False if the work has not ended in time. It then goes on.
Task<bool> look_within(Bus& bus, LaneThreads& threads, LaneThreads::LaneId lane, Duration limit,
                       std::function<void()> work) {
  if (threads.works_in(lane) >= kLooksAtThreadMax) co_return false;
  Completion<bool> ended;
  const Bus::TimerId timer = bus.after(limit, [fire = ended.fire()] { fire(false); });
  threads.start(lane, std::move(work), [fire = ended.fire()] { fire(true); });
  const bool in_time = co_await ended;
  bus.cancel(timer);
  if (!in_time) bus.log(Level::warn, "/proc does not answer", {{"pid", lane.second}});
  co_return in_time;
}

// `look` finds nothing while the thread has not begun to sleep.
template <class Finding>
Task<Finding> look_at(Bus& bus, LaneThreads& threads, uint32_t pid, int looks_max,
                      std::function<std::optional<Finding>()> look) {
  for (int looks = 0; looks < looks_max && pid != 0; ++looks) {
    const auto found = std::make_shared<std::optional<Finding>>();
    const std::function<void()> work = [found, look] { *found = look(); };
    const bool in_time = DFS_AWAIT(look_within(bus, threads, {kAtThread, pid}, kLookWaitMax, work));
    if (!in_time) break;
    if (*found) co_return **found;
    DFS_AWAIT(sleep(bus, kLookPause));
  }
  co_return Finding::unknown;
}

}  // namespace

Task<SystemCall> FuseDevice::call_of(uint32_t pid, Trail trail) {
  return look_at<SystemCall>(bus_, looks_, pid, kLooksAtProgramMax,
                             [pid, trail] { return call_of_program(pid, trail); });
}

Task<SystemCall> FuseDevice::write_of(uint32_t pid, bool may_be_async) {
  const int looks_max = may_be_async ? kLooksAtBusyProgramMax : kLooksAtProgramMax;
  return look_at<SystemCall>(bus_, looks_, pid, looks_max, [pid] { return write_of_program(pid); });
}

Task<CallEffect> FuseDevice::effect_of(uint32_t pid) {
  return look_at<CallEffect>(bus_, looks_, pid, kLooksAtProgramMax,
                             [pid] { return effect_of_program(pid); });
}

std::vector<uint32_t> FuseDevice::groups_of(uint32_t pid) {
  return groups_of_program(pid);
}

Credentials FuseDevice::credentials_of(uint32_t pid, uint32_t uid, uint32_t owner) {
  return credentials_of_program(pid, uid, owner);
}

// A call may also wait in the queue of the device, or behind the lock that another call holds.
Task<void> FuseDevice::mark_late_calls() {
  const Instant end = bus_.now() + kSearchWaitMax;
  do {
    DFS_AWAIT(sleep(bus_, Duration::zero()));
  } while (is_readable(descriptor_) && bus_.now() < end);
  struct Search {
    std::vector<uint32_t> callers;
    std::vector<uint32_t> blocked = {};
    std::set<uint32_t> harmless = {};
  };
  const auto search = std::make_shared<Search>(late_calls_.callers());
  const std::function<void()> work = [search] {
    search->blocked = blocked_threads();
    search->callers.append_range(search->blocked);
    for (const uint32_t pid : search->callers) {
      if (changes_nothing(pid)) search->harmless.insert(pid);
    }
  };
  bool has_found = false;
  if (!search->callers.empty()) {
    has_found = DFS_AWAIT(look_within(bus_, looks_, {kAtMachine, 0}, kSearchWaitMax, work));
  }
  if (!has_found) co_return late_calls_.mark({}, {});
  late_calls_.mark(search->blocked, search->harmless);
}

}  // namespace dfs::mount
