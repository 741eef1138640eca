#include "actors/mount/late_calls.h"

#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"

namespace dfs::mount {
namespace {

// Each answer of the heads tells of a later log entry.
struct SilencedMount : FakeCluster {
  static constexpr uint32_t kThread = 7;

  SilencedMount() {
    bus.on_sent = [this](const auto& sent) {
      if (sent.envelope.header.type != RenewMount::kType) return;
      const Envelope answer =
          FakeBus::answer(sent, RenewMountReply{.lease_ms = 10'000, .index = ++index});
      bus.after(milliseconds(1), [this, answer] { client.receive(answer); });
    };
    renew();
    session.on_return = [this] { return mark(); };
  }
  Task<void> mark() {
    DFS_AWAIT(sleep(bus, milliseconds(5)));
    calls.mark(blocked, harmless);
  }
  void renew() { REQUIRE(run(session.ask(RenewMount{1})).ok()); }
  void outlast_session() {
    bus.advance(seconds(10));
    renew();
  }
  // Whether a change of the thread has the origin from before the silence.
  bool is_late(uint32_t pid = kThread, bool goes_on = false) {
    const LogIndex heard = calls.begin(++requests, pid, true).heard;
    calls.end(requests, goes_on);
    return heard == 1;
  }

  LogIndex index = 0;
  uint64_t requests = 100;
  std::vector<uint32_t> blocked;
  std::set<uint32_t> harmless;
  const MountSettings settings = {};
  MountSession session{client, settings};
  LateCalls calls{bus, session};
};

}  // namespace

TEST_SUITE("mount") {
  TEST_CASE("late calls: the change after a step that has waited is late, once") {
    SilencedMount m;
    SUBCASE("in the mount") {
      m.calls.begin(1, m.kThread, false);
      m.outlast_session();
      m.calls.end(1, false);
    }
    SUBCASE("in the kernel") {
      m.blocked = {m.kThread};
      m.outlast_session();
    }
    SUBCASE("a cache has answered it just before") {
      m.bus.advance(seconds(10));
      m.calls.begin(1, m.kThread, false);
      m.calls.end(1, false);
      m.renew();
    }
    CHECK_FALSE(m.is_late(m.kThread + 1));
    CHECK(m.is_late(m.kThread, true));
    CHECK(m.is_late());
    CHECK_FALSE(m.is_late());
  }

  TEST_CASE("late calls: a short wait and a call that only reads leave no mark") {
    SilencedMount m;
    m.calls.begin(1, m.kThread, false);
    SUBCASE("a short wait") {
      m.bus.advance(seconds(8));
      m.renew();
    }
    SUBCASE("a read") {
      m.harmless = {m.kThread};
      m.outlast_session();
    }
    m.calls.end(1, false);
    CHECK_FALSE(m.is_late());
  }

  TEST_CASE("late calls: marks last while a marked thread waits, and then a moment") {
    SilencedMount m;
    m.blocked = {8, 9};
    m.calls.begin(1, m.kThread, false);
    m.outlast_session();
    m.outlast_session();
    m.bus.advance(2 * LateCalls::kBetweenSteps);
    CHECK(m.is_late(8));
    m.calls.end(1, false);
    m.bus.advance(LateCalls::kBetweenSteps + milliseconds(1));
    CHECK_FALSE(m.is_late(9));
    CHECK_FALSE(m.is_late());
  }

  TEST_CASE("late calls: all threads without a number share a mark") {
    SilencedMount m;
    m.calls.begin(1, 0, false);
    m.outlast_session();
    m.calls.end(1, false);
    CHECK(m.is_late(0));
    CHECK(m.is_late(0));
    m.bus.advance(LateCalls::kBetweenSteps + milliseconds(1));
    CHECK_FALSE(m.is_late(0));
  }
}

}  // namespace dfs::mount
