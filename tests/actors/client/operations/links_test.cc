// What a client does about symbolic links in its way.
#include "tests/actors/client/fake_cluster.h"

namespace dfs {

TEST_SUITE("client") {
  TEST_CASE("a put and a get go where a link leads, small, large and from a stream") {
    for (const size_t size : {size_t{100}, size_t{3} << 20}) {
      for (const bool stream : {false, true}) {
        CAPTURE(size);
        CAPTURE(stream);
        FakeCluster cluster;
        cluster.links["/l"] = "/real/d";
        const std::string bytes = pattern(size);
        const auto source = std::make_shared<MemorySource>(bytes, stream);
        REQUIRE(cluster.run(cluster.client.put(source, "/l/f", {})).ok());
        CHECK(cluster.commits.size() == 1);
        CHECK(cluster.files.contains("/real/d/f"));
        CHECK(cluster.get({}, "/l/f") == bytes);
      }
    }
  }

  TEST_CASE("without a link nobody asks where one leads") {
    FakeCluster cluster;
    REQUIRE(cluster.put("x").ok());
    CHECK(cluster.get() == "x");
    CHECK(cluster.resolves == 0);
  }

  TEST_CASE("a link to the root leads to what is in the root") {
    FakeCluster cluster;
    cluster.links["/l"] = "/";
    REQUIRE(cluster.put("x", {}, "/l/f").ok());
    CHECK(cluster.files.contains("/f"));
  }

  TEST_CASE("links that change while they are followed are given up after 40") {
    FakeCluster cluster;
    for (int i = 0; i < 60; ++i) {
      cluster.links["/" + std::to_string(i)] = "/" + std::to_string(i + 1);
    }
    CHECK(cluster.put("x", {}, "/0").code() == Code::loop);
    CHECK(cluster.resolves == kLinksMax + 1);
    CHECK(cluster.put("x", {}, "/20").ok());
    CHECK(cluster.files.contains("/60"));
  }
}

}  // namespace dfs
