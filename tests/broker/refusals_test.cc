// Refusals of nodes that came too early are taken back; those of strangers stay.
#include "broker/refusals.h"

#include <doctest/doctest.h>

#include "broker/security.h"

namespace dfs {

TEST_SUITE("broker") {
  TEST_CASE("a refusal is excused when its key turns out to be a node's, and no other") {
    Refusals refusals;
    KnownKeys known;
    for (const char* key : {"node", "node", "stranger"}) refusals.unknown_connection(key);
    refusals.unknown_request("node", "storage/1");
    refusals.unknown_request("node", "monitor/1");
    refusals.excuse(known);
    CHECK(refusals.connections.load() == 3);
    known.set("nodes", {{"node", "storage/1"}});
    for (int time = 0; time < 2; ++time) {
      refusals.excuse(known);
      CHECK(refusals.connections.load() == 1);
      CHECK(refusals.early_connections.load() == 2);
      CHECK(refusals.requests.load() == 1);
    }
  }
}

}  // namespace dfs
