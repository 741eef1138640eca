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
  void start(uint64_t id) {
    calls.start(id, {"read", 1, 1, [this](int number) { error = number; }}, hang());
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
  WaitingCalls calls{bus, kTestPatience, [this](uint32_t) { return state; }};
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

TEST_CASE_FIXTURE(StuckCall, "waiting calls: their number has a limit") {
  for (uint64_t id = 2; id <= WaitingCalls::kCallsMax; ++id) start(id);
  CHECK(error == 0);
  start(0);
  CHECK(error == EAGAIN);
}

}  // namespace
}  // namespace dfs::mount
