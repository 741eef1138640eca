#include "actors/monitor/cluster/heard_counts.h"

#include <doctest/doctest.h>

#include "messages/envelope.h"

using namespace dfs;

namespace {

Envelope told(const std::string& actor, size_t requests) {
  ActorCounts counts{.actor = actor, .requests = {}, .jobs_waiting = 1};
  for (size_t i = 0; i < requests; ++i) {
    counts.requests.push_back({static_cast<Type>(i + 1), UINT64_MAX, {}});
    counts.requests.back().answers.classes.assign(Durations::kEndsUs.size() + 1, UINT64_MAX);
    counts.requests.back().answers.total_us = UINT64_MAX;
  }
  Envelope envelope = envelope_of(counts);
  envelope.header.from = actor;
  return envelope;
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("what actors count is known as long as they go on telling it") {
    HeardCounts counts;
    const Instant start{};
    counts.heard(told("storage/1", 1), start);
    counts.heard(told("storage/2", 1), start + HeardCounts::kRemembered);
    counts.heard(told("storage/2", 2), start + HeardCounts::kRemembered);
    CHECK(counts.list("", start + HeardCounts::kRemembered).actors.size() == 2);
    const CountsList later = counts.list("", start + HeardCounts::kRemembered + Duration(1));
    REQUIRE(later.actors.size() == 1);
    CHECK(later.actors[0].requests.size() == 2);
  }

  TEST_CASE("counts in the name of another actor are nobody's") {
    HeardCounts counts;
    Envelope envelope = told("storage/1", 1);
    envelope.header.from = "storage/2";
    counts.heard(envelope, Instant());
    CHECK(counts.list("", Instant()).actors.empty());
  }

  TEST_CASE("however much is counted, each page fits into a message") {
    HeardCounts counts;
    const std::string prefix(kAddressBytesMax - 4, 'x');
    for (int i = 1000; i < 1010; ++i) {
      counts.heard(told(prefix + std::to_string(i), ActorCounts::kRequestsMax - 1), Instant());
    }
    size_t actors = 0;
    CountsList page;
    do {
      page = counts.list(page.next, Instant());
      CHECK(encode(page).size() < kBodyBytesMax);
      actors += page.actors.size();
    } while (!page.next.empty());
    CHECK(actors == 10);
  }
}
