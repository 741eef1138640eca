// One time for a group, whatever the clock of a member shows; and members that ail do not lead.
#include <doctest/doctest.h>

#include "tests/actors/raft/group.h"

namespace dfs::raft {
namespace {

constexpr int64_t kWallMs = 1'700'000'000'000;
constexpr int64_t kYearMs = int64_t{365} * 24 * 3'600'000;

int64_t in_ms(Time time) {
  return time / 1ms;
}

// All clocks show the same; the first member leads.
struct Clocks : Group {
  explicit Clocks(size_t count) {
    found(count);
    for (auto& [id, node] : nodes()) node.wall_ahead_ms = kWallMs;
    elect(1);
    run(1s);
  }
  int64_t logged_ms(MemberId id) {
    const auto at = propose(id, "x");
    REQUIRE(at);
    settle();
    return core(id).log().entries(*at, 1)->front()->time_ms;
  }
  int64_t right_ms() { return kWallMs + in_ms(nodes().begin()->second.now); }
};

bool near(int64_t a, int64_t b) {
  return std::abs(a - b) <= 20;
}

}  // namespace

TEST_SUITE("raft") {
  TEST_CASE("the log's time is what the clocks of a majority have reached") {
    for (const int64_t step : {kYearMs, -kYearMs, int64_t{5000}, int64_t{-5000}}) {
      CAPTURE(step);
      Clocks group(3);
      group[1].wall_ahead_ms = kWallMs + step;
      CHECK(near(group.logged_ms(1), group.right_ms()));
      group.run(5s);
      CHECK(near(group.logged_ms(group.leader()), group.right_ms()));
      group[1].wall_ahead_ms = kWallMs;
      group.run(70s);
      CHECK(near(group.logged_ms(group.leader()), group.right_ms()));
    }
  }

  TEST_CASE("a leader whose clock is off is named, and hands over to one whose clock is right") {
    Clocks group(3);
    group[1].wall_ahead_ms = kWallMs + kYearMs;
    REQUIRE(group.run_until([&] { return group.leader() > 1; }, 3s));
    const MemberId leader = group.leader();
    group.run(1s);
    CHECK(near(group.core(leader).time().off_ms(1), kYearMs));
    CHECK(near(group.core(1).time().off_ms(1), kYearMs));
    CHECK(std::abs(group.core(leader).time().off_ms(5 - leader)) < 20);
    // It does not come back as long as another can lead.
    group.crash(leader);
    REQUIRE(group.run_until([&] { return group.leader() != 0; }, 10s));
    CHECK(group.leader() == 5 - leader);
  }

  TEST_CASE("one whose clock is off leads when no other can, and its clock does not matter") {
    Clocks group(3);
    group[2].wall_ahead_ms = kWallMs + kYearMs;
    group.run(12s);
    group.crash(1);
    // Only it has all entries.
    group.crash(3);
    group[3].disk.entries.resize(1);
    group.start(3);
    REQUIRE(group.run_until([&] { return group.leader() == 2; }, 10s));
    CHECK(near(group.logged_ms(2), group.right_ms()));
  }

  TEST_CASE("two clocks that disagree while a third head is away do not move the time") {
    for (const int64_t off : {int64_t{-3'600'000}, -kYearMs, int64_t{3'600'000}, kYearMs}) {
      CAPTURE(off);
      Clocks group(3);
      for (const MemberId id : {1, 2, 3}) group.crash(id);
      group[2].wall_ahead_ms = kWallMs + off;
      group.start(1);
      group.start(2);
      group.run(80s);
      CHECK(group.leader() == 1);
      CHECK(near(group.logged_ms(1), group.right_ms()));
    }
  }

  TEST_CASE("a leader that got entries but no heartbeat does not follow one clock back") {
    Clocks group(5);
    const LogIndex known = group.core(5).log().last();
    group.crash(5);
    group.run(30s);
    const int64_t last_ms = group.logged_ms(1);
    AppendEntries append;
    append.from = 1;
    append.to = 5;
    append.term = append.prev_term = group.core(1).term();
    append.prev_index = known;
    append.entries = group.core(1).log().entries(known + 1, SIZE_MAX).value();
    for (const MemberId id : {1, 4}) group.crash(id);
    group[2].wall_ahead_ms = kWallMs - kYearMs;
    group.start(5);
    group.receive(append);
    group.settle();
    group.elect(5);
    CHECK(group.logged_ms(5) >= last_ms);
    group.run(70s);
    CHECK(near(group.logged_ms(group.leader()), group.right_ms()));
  }

  TEST_CASE("two clocks that are a year ahead by turns do not move the time just after a start") {
    Clocks group(3);
    for (const MemberId id : {1, 2, 3}) group.crash(id);
    group[2].wall_ahead_ms = kWallMs + kYearMs;
    group.start(1);
    group.start(2);
    group.elect(1);
    group.cut(2, 1);  // so the leader remembers the wrong clock
    group[2].wall_ahead_ms = kWallMs;
    group[1].wall_ahead_ms = kWallMs + kYearMs;
    group.run(100ms);
    CHECK(near(group.logged_ms(1), group.right_ms()));
  }

  TEST_CASE("what must not be undone goes by the time without its steps forward") {
    constexpr Time kDay = std::chrono::hours(24);
    Clocks group(1);
    group.checker.clocks_step_back = true;
    const auto steady_ms = [&] { return group.core(1).time().steady(group[1].now, kDay); };
    group[1].wall_ahead_ms = kWallMs + kYearMs;
    group.run(10 * 60s);
    CHECK(near(group.logged_ms(1), group.right_ms() + kYearMs));
    CHECK(near(steady_ms(), group.right_ms()));
    // A start knows of no steps before it, but of the last entry.
    const int64_t logged_ms = group.logged_ms(1);
    group.crash(1);
    group[1].wall_ahead_ms = kWallMs + 2 * kYearMs;
    group.start(1);
    group.run(10 * 60s);
    CHECK(group.logged_ms(1) - logged_ms > kYearMs / 2);
    CHECK(steady_ms() - logged_ms < 11 * 60'000);
    group[1].wall_ahead_ms = kWallMs;
    group.run(100s);
    CHECK(near(steady_ms(), group.right_ms()));
  }

  TEST_CASE("a step that all clocks make is followed after a minute, forwards and back") {
    for (const size_t count : {size_t{1}, size_t{3}}) {
      CAPTURE(count);
      Clocks group(count);
      group.checker.clocks_step_back = true;
      const auto step = [&](int64_t ahead) {
        for (auto& [id, node] : group.nodes()) node.wall_ahead_ms = kWallMs + ahead;
      };
      const auto is_dated = [&](int64_t ahead) {
        REQUIRE(group.run_until([&] { return group.leader() != 0; }, 5s));
        return near(group.logged_ms(group.leader()), group.right_ms() + ahead);
      };
      step(kYearMs);
      group.run(5s);
      CHECK(is_dated(0));
      step(0);
      group.run(100s);
      CHECK(is_dated(0));
      step(kYearMs);
      group.run(75s);
      CHECK(is_dated(kYearMs));
      step(0);
      group.run(75s);
      CHECK(is_dated(0));
    }
  }

  TEST_CASE("the minute of one step does not count for another") {
    for (const int64_t first : {int64_t{5000}, int64_t{-5000}, -kYearMs, kYearMs}) {
      CAPTURE(first);
      Clocks group(1);
      group[1].wall_ahead_ms = kWallMs + first;
      group.run(30s);
      group[1].wall_ahead_ms = kWallMs + 5000;
      group.run(25s);
      group[1].wall_ahead_ms = kWallMs + kYearMs;
      group.run(10s);
      CHECK(near(group.logged_ms(1), group.right_ms()));
      group[1].wall_ahead_ms = kWallMs + 5000;
      group.run(61s);
      CHECK(near(group.logged_ms(1), group.right_ms() + 5000));
    }
  }

  TEST_CASE("the time follows a step after a minute, also if the clock keeps drifting") {
    Clocks group(1);
    *group[1].wall_ahead_ms += 2000;
    for (int second = 0; second < 65; ++second) {
      *group[1].wall_ahead_ms += 100;
      group.run(1s);
    }
    CHECK(near(group.logged_ms(1), group.right_ms() + 8500));
  }

  TEST_CASE("a step forward that most clocks make is known at once, and that of one is not") {
    Clocks one(1);
    one[1].wall_ahead_ms = kWallMs + kYearMs;
    one.run(1s);
    const GroupTime& time = one.core(1).time();
    CHECK(near(time.at(one[1].now), one.right_ms()));
    CHECK(near(time.latest(one[1].now), one.right_ms() + kYearMs));
    one[1].wall_ahead_ms = kWallMs - kYearMs;
    one.run(1s);
    CHECK(near(time.latest(one[1].now), one.right_ms()));

    Clocks three(3);
    three[1].wall_ahead_ms = kWallMs + kYearMs;
    three.run(5s);
    const MemberId leader = three.leader();
    REQUIRE(leader != 0);
    CHECK(near(three.core(leader).time().latest(three[leader].now), three.right_ms()));
  }

  // As one that an earlier version wrote while the leader's clock was ahead.
  TEST_CASE("a log whose time is far ahead of all clocks finds its way back") {
    Group group;
    group.checker.clocks_step_back = true;
    Disk disk = make_disk(3, {1, 1});
    LogEntry last = *disk.entries.back();
    last.time_ms = kWallMs + kYearMs;
    disk.entries.back() = std::make_shared<const LogEntry>(last);
    for (MemberId id = 1; id <= 3; ++id) {
      group.add(id, disk).wall_ahead_ms = kWallMs;
    }
    group.elect(1);
    const auto time = [&] {
      const auto at = group.propose(1, "x");
      group.settle();
      return group.core(1).log().entries(*at, 1)->front()->time_ms;
    };
    CHECK(time() >= last.time_ms);
    group.run(75s);
    CHECK(near(time(), kWallMs + in_ms(group[1].now)));
  }

  TEST_CASE("in a group of old members that tell no clock the leader's counts, as before") {
    Clocks group(3);
    group[2].wall_ahead_ms.reset();
    group[3].wall_ahead_ms.reset();
    group.restart(2);
    group.restart(3);
    group.run(2s);
    REQUIRE(group.leader() != 0);
    group.elect(1);
    group.run(1s);
    group[1].wall_ahead_ms = kWallMs + 5000;
    group.run(200ms);
    CHECK(near(group.logged_ms(1), group.right_ms() + 5000));
  }

  TEST_CASE("a leader without room on its disk hands over, if another one has some") {
    Clocks group(3);
    group.core(2).tell_room({100, 0, "/data"});
    group.core(1).tell_room({100, 0, "/data"});
    REQUIRE(group.run_until([&] { return group.leader() == 3; }, 3s));
    group.core(3).tell_room({100, 0, "/data"});
    group.run(10s);
    CHECK(group.leader() == 3);
  }

  TEST_CASE("while entries wait for space, the term and the vote are kept, and a leader elected") {
    Clocks group(3);
    // What member 2 is to write does not fit on its disk.
    REQUIRE(group.propose(1, "much"));
    group.deliver(1, 2);
    group.deliver(1, 3);
    group.save(3);
    REQUIRE(group[2].saving);
    REQUIRE_FALSE(group[2].saving->entries.empty());
    group.crash(1);
    group.wire.clear();
    group.pass(group.settings.election_max);
    group.tick(3);
    group.deliver(3, 2);
    group.deliver(2, 3);
    group.save(3);
    group.deliver(3, 2);
    CHECK(group.on_wire<RequestVoteReply>(2, 3).empty());
    const auto hard = group.core(2).take_hard();
    REQUIRE(hard);
    CHECK(hard->vote == 3);
    group[2].disk.hard = *hard;
    group.core(2).hard_saved(group[2].now);
    group.acted(2);
    REQUIRE(group.on_wire<RequestVoteReply>(2, 3).size() == 1);
    CHECK(group.on_wire<RequestVoteReply>(2, 3)[0].granted);
    CHECK(group.on_wire<AppendEntriesReply>(2, 3).empty());
    group.deliver(2, 3);
    CHECK(group.core(3).role() == Role::leader);
  }
}

}  // namespace dfs::raft
