#include "actors/storage/duty_watch.h"

namespace dfs::storage {

Task<void> watch_duty(Bus& bus, Calls& calls, const Membership& membership, DutyListener listener) {
  constexpr Duration kPeriod = std::chrono::seconds(1);
  HeadKeys keys;  // taken once, so that the audit has one line
  while (true) {
    const uint64_t joins = membership.joins_done();
    Result<Answer<GetServerDuty>> duty = DFS_AWAIT(calls.ask("monitor", listener.request()));
    if (duty && duty->message.be_head && keys.cluster_keys.empty()) {
      Result<Answer<TakeHeadKeys>> taken = DFS_AWAIT(calls.ask("monitor", TakeHeadKeys{}));
      if (taken) keys = std::move(taken->message);
      duty->message.be_head = taken.ok();
    }
    if (!duty) {
      // A node that joins again may ask without its number. Then only the join says if it may stay.
      const bool had_number = !membership.is_joining() && membership.joins_done() == joins;
      if (had_number) listener.heard(duty.error(), {});
    } else {
      if (!duty->message.be_head) keys = {};
      listener.heard(std::move(duty->message), keys);
    }
    DFS_AWAIT(sleep(bus, kPeriod));
  }
}

}  // namespace dfs::storage
