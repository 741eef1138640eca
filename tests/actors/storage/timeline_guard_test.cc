#include "actors/storage/timeline_guard.h"

#include <doctest/doctest.h>

namespace dfs::storage {

TEST_CASE("timeline guard: a node of an only voter keeps out of a later cluster for a while") {
  using namespace std::chrono_literals;
  const HeadsMark alone{
      .cluster = "", .reign = 5, .last_voter = 1, .only_voter = 1, .next_voter = 2};
  const HeadsMark later{.cluster = "", .reign = 9, .last_voter = 3};
  const HeadsMark rescue{.cluster = "", .only_voter = 1, .lost = true};
  const Instant begin = Instant() + 1h;
  TimelineGuard guard;
  REQUIRE(guard.admits(alone, alone, begin));

  SUBCASE("not when that head has got further voters itself") {
    CHECK(guard.admits({.cluster = "", .reign = alone.reign, .last_voter = 3}, alone, begin));
  }
  SUBCASE("until that head is silent") {
    CHECK_FALSE(guard.admits(later, alone, begin + 1s));
    CHECK(guard.holds(begin + 1s));
    CHECK(guard.admits(later, alone, begin + TimelineGuard::kVoterSilent));
  }
  SUBCASE("and not for the head that has rebuilt the cluster") {
    HeadsMark rebuilder = alone;
    rebuilder.reign = 7;
    CHECK(guard.admits(rebuilder, alone, begin + 2s));
    rebuilder.incarnation = 1;
    CHECK_FALSE(guard.admits(rebuilder, alone, begin + 2s));
    CHECK(guard.admits(rebuilder, alone, begin + TimelineGuard::kVoterSilent));
  }
  SUBCASE("until its rescue is silent, or has ended") {
    CHECK_FALSE(guard.admits(rescue, alone, begin));
    CHECK_FALSE(guard.admits(later, alone, begin + TimelineGuard::kRescuerSilent - 1s));
    CHECK_FALSE(guard.holds(begin + TimelineGuard::kRescuerSilent));
    guard.release();
    CHECK(guard.admits(later, alone, begin + 1s));
  }
  SUBCASE("a node of the later cluster ignores that head") {
    CHECK_FALSE(guard.admits(alone, later, begin));
    CHECK_FALSE(guard.admits(rescue, later, begin));
    CHECK_FALSE(guard.holds(begin));
  }
}

}  // namespace dfs::storage
