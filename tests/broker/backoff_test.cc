#include "broker/backoff.h"

#include <doctest/doctest.h>

namespace dfs {

TEST_SUITE("broker") {
  using namespace std::chrono_literals;

  TEST_CASE("pauses double up to their limit, and a reset begins again") {
    Backoff backoff(10ms, 50ms);
    for (const auto pause : {10ms, 20ms, 40ms, 50ms, 50ms}) CHECK(backoff.next() == pause);
    backoff.set_longest(150ms);
    for (const auto pause : {100ms, 150ms}) CHECK(backoff.next() == pause);
    backoff.reset();
    CHECK(backoff.next() == 10ms);
  }

  TEST_CASE("pauses can grow slowly, be skipped, and be raised") {
    Backoff slow(16ms, 1s, 4);
    for (const auto pause : {16ms, 20ms, 25ms}) CHECK(slow.next() == pause);
    Backoff backoff(10ms, 500ms);
    backoff.skip(2);
    CHECK(backoff.peek() == 40ms);
    CHECK(backoff.next_at_least(30ms) == 40ms);
    CHECK(backoff.next_at_least(200ms) == 200ms);
    CHECK(backoff.next() == 400ms);
    CHECK(backoff.next_at_least(1s) == 500ms);
  }

  TEST_CASE("pauses do not overflow") {
    Backoff backoff(1s, Duration::max());
    for (int i = 0; i < 100; ++i) CHECK(backoff.next() >= 1s);
  }

  TEST_CASE("jitter moves a pause by at most half") {
    Backoff backoff(100ns, 100ns);
    CHECK(backoff.next_with_jitter(0) == 50ns);
    CHECK(backoff.next_with_jitter(100) == 150ns);
    CHECK(backoff.next_with_jitter(101) == 50ns);
  }
}

}  // namespace dfs
