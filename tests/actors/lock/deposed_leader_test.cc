// Three heads that keep locks, one of which led and does not know that it does not any more.
#include "tests/actors/lock/lock_heads.h"

using namespace dfs;
using namespace dfs::lock;

namespace {

// A head that led stood still while the others elected another, which ended what it is about to
// grant: `lock`, for which client/2 waits with `wait`.
struct DeposedLeader {
  DeposedLeader() {
    const LockId first = heads.lock("client/1", "/x")->lock;
    lock = heads.lock("client/2", "/x")->lock;
    wait = heads.tell(old, "client/2", AwaitLock{lock, {}});
    // The others have the end of the first lock, and the head does not hear of that any more.
    old.held_up = true;
    heads.tell(old, "client/1", ReleaseLock{first, {}});
    heads.run(20ms);
    old.cut = old.frozen = true;
    // The clock of each head begins at its start, so one clock measures the whole pause.
    const Bus& clock = heads.at(2).bus;
    const Instant frozen_at = clock.now();
    REQUIRE(heads.run_until([&] { return heads.leader() != nullptr; }));
    REQUIRE(granted(*heads.leader()));
    REQUIRE(heads.ask(*heads.leader(), "client/3", BreakLock{lock}).ok());
    // They take another one's word by now. What they answered in time is read now.
    heads.wake(old, clock.now() - frozen_at);
    heads.run(1ms);
    REQUIRE(old.host->leading);
    REQUIRE(granted(old));
  }
  bool granted(LockHead& head) const {
    const LockRow* const row = head.host->machine.locks().find(lock);
    return row != nullptr && row->state == LockState::granted;
  }
  // What a client hears that asks this head: to ask again, and no more.
  template <Request R>
  void check_sent_away(uint64_t request) {
    CHECK_FALSE(heads.answer<R>(request));
    old.cut = false;
    REQUIRE(heads.run_until([&] { return heads.answer<R>(request).has_value(); }, 5s));
    const auto outcome = *heads.answer<R>(request);
    CHECK_FALSE(outcome.ok());
    CHECK(is_retryable(outcome.code()));
    const auto gone = heads.ask(*heads.leader(), "client/2", AwaitLock{lock, {}});
    REQUIRE(gone.code() == Code::not_found);
    CHECK(gone.error().cause.at("reason") == "broken");
  }

  LockHeads heads;
  LockHead& old = heads.at(1);
  LockId lock = 0;
  uint64_t wait = 0;
};

}  // namespace

TEST_SUITE_BEGIN("locks");

TEST_CASE("a leader that was deposed unawares tells nobody who waits that the lock is theirs") {
  DeposedLeader test;
  test.check_sent_away<AwaitLock>(test.wait);
}

TEST_CASE("a leader that was deposed unawares tells nobody who asks that the lock is theirs") {
  DeposedLeader test;
  const uint64_t asked = test.heads.tell(test.old, "client/2", AwaitLock{test.lock, {}});
  test.heads.run(1ms);
  test.check_sent_away<AwaitLock>(asked);
}

TEST_SUITE_END();
