#include "broker/runtime/poller.h"

#include <doctest/doctest.h>
#include <sys/eventfd.h>
#include <unistd.h>

namespace dfs::test {
namespace {

std::vector<size_t> readable_places(Poller& poller) {
  const std::span<const size_t> places = poller.wait(0);
  return {places.begin(), places.end()};
}

TEST_SUITE("poller") {
  TEST_CASE("a poller tells the places of the latest list, also for a number that is used again") {
    Poller poller;
    const int quiet = eventfd(0, 0);
    const int loud = eventfd(1, 0);
    poller.set({-1, quiet, loud});
    CHECK(readable_places(poller) == std::vector<size_t>{2});
    poller.set({loud, quiet});
    CHECK(readable_places(poller) == std::vector<size_t>{0});
    poller.set({quiet});
    CHECK(readable_places(poller).empty());
    REQUIRE(dup2(loud, quiet) == quiet);
    poller.set({quiet});
    CHECK(readable_places(poller) == std::vector<size_t>{0});

    poller.remove(quiet);
    CHECK(poller.descriptor_at(0) == -1);
    close(quiet);
    CHECK(readable_places(poller).empty());  // although its duplicate is open
    close(loud);
  }
}

}  // namespace
}  // namespace dfs::test
