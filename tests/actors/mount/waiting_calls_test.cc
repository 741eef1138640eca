#include "actors/mount/waiting_calls.h"

#include <doctest/doctest.h>

#include "tests/broker/fake_bus.h"

namespace dfs::mount {
namespace {

constexpr Duration kTestPatience = std::chrono::seconds(30);

struct StuckCall {
  StuckCall() { start(1); }
  static Task<Result<void>> hang() {
    co_await std::suspend_always();
    co_return Result<void>();
  }
  void start(uint64_t id, Ino ino = 1, uint32_t uid = 0, bool of_mapping = false) {
    calls.start(id, {"read", 1, ino, [this](int number) { error = number; }, uid, of_mapping},
                hang());
  }
  void check_ends(Duration after, int with) {
    constexpr Duration kLastMoment = std::chrono::milliseconds(1);
    bus.advance(after - kLastMoment);
    CHECK(error == 0);
    bus.advance(kLastMoment);
    CHECK(error == with);
    CHECK(calls.list().empty());
  }

  FakeBus bus;
  ProgramState state = ProgramState::running;
  int error = 0;
  size_t looks = 0;
  WaitingCalls calls{bus, kTestPatience, [this](uint32_t) {
                       ++looks;
                       return state;
                     }};
};

TEST_CASE_FIXTURE(StuckCall, "waiting calls: a stand-in that has answered ends the call") {
  bool can_answer = false;
  calls.set_stand_in(1, [&] { return can_answer; });
  bus.advance(std::chrono::seconds(2));
  CHECK(calls.list().size() == 1);
  can_answer = true;
  bus.advance(kTestPatience);
  CHECK(calls.list().empty());
  CHECK(error == 0);
}

TEST_CASE_FIXTURE(StuckCall, "waiting calls: patience ends a call, and a handled signal does not") {
  calls.interrupt(1);
  check_ends(kTestPatience, EIO);
}

TEST_CASE_FIXTURE(StuckCall, "waiting calls: a killed program can die") {
  state = ProgramState::told_to_end;
  check_ends(WaitingCalls::kGrace, EINTR);
}

TEST_CASE_FIXTURE(StuckCall, "waiting calls: a program that exits gets time to close its files") {
  state = ProgramState::exiting;
  check_ends(WaitingCalls::kExitGrace, EINTR);
}

TEST_CASE_FIXTURE(StuckCall, "waiting calls: an unknown signal leaves time for an election") {
  state = ProgramState::unknown;
  calls.interrupt(1);
  check_ends(WaitingCalls::kExitGrace, EINTR);
}

TEST_CASE_FIXTURE(StuckCall, "waiting calls: only a signal ends the wait for a lock") {
  calls.set_sleeps(1, true);
  bus.advance(2 * kTestPatience);
  CHECK(error == 0);
  calls.interrupt(1);
  bus.advance();
  CHECK(error == EINTR);
}

TEST_CASE_FIXTURE(StuckCall, "waiting calls: a file, a user and the mount each have a limit") {
  uint64_t id = 1;
  const auto fill = [&](Ino ino, uint32_t uid) {
    for (error = 0; error == 0;) start(++id, ino, uid);
    CHECK(error == EAGAIN);
    return calls.list().size();
  };
  for (int round = 0; round < 2; ++round) {
    CHECK(fill(1, 0) == WaitingCalls::kCallsOfInodeMax);
    CHECK(fill(2, 0) == WaitingCalls::kCallsOfUserMax);
    CHECK(fill(3, 1000) == WaitingCalls::kCallsMax);
    start(++id, 1, 0, true);
    CHECK(calls.list().size() == WaitingCalls::kCallsMax + 1);
    calls.fail_all(ENOTCONN);
  }
}

TEST_CASE_FIXTURE(StuckCall, "waiting calls: a crowd gets fewer looks, but a signal gets one") {
  constexpr size_t kCrowd = 4096;
  for (uint64_t id = 2; id <= kCrowd; ++id) start(id);
  bus.advance(3 * WaitingCalls::kGrace);
  CHECK(looks == kCrowd);
  state = ProgramState::told_to_end;
  calls.interrupt(7);
  bus.advance(WaitingCalls::kGrace);
  CHECK(calls.list().size() == kCrowd - 1);
}

}  // namespace
}  // namespace dfs::mount
