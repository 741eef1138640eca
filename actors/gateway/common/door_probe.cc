#include "actors/gateway/common/door_probe.h"

#include <algorithm>
#include <memory>

namespace dfs::gateway {

DoorProbe::DoorProbe(Bus& bus, Duration period, Doors doors, Knock knock)
    : bus_(bus), doors_(std::move(doors)), knock_(std::move(knock)) {
  if (period != Duration::zero()) scope_.spawn(keep_probing(period));
}

Task<void> DoorProbe::keep_probing(Duration period) {
  bool has_failed = false;
  while (true) {
    DFS_AWAIT(sleep(bus_, has_failed ? std::min(period, kAgainAfter) : period));
    const auto why = std::make_shared<std::string>();
    const std::function<void()> work = [why, doors = doors_(), knock = knock_] {
      for (const OwnDoor& door : doors) {
        const Result<void> answered = knock(door);
        if (answered) continue;
        *why = "its door " + door.address + " " + answered.error().text;
        return;
      }
    };
    const Result<void> ran = DFS_AWAIT(run(bus_, work));
    if (!ran) continue;
    if (has_failed && failure_.empty() && !why->empty())
      bus_.log(Level::error, "a door fails its probe", {{"why", *why}});
    if (has_failed) failure_ = *why;
    has_failed = !why->empty();
  }
}

}  // namespace dfs::gateway
