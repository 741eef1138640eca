#include "actors/gateway/rest/routes.h"

#include <doctest/doctest.h>

using namespace dfs;
using namespace dfs::gateway;

TEST_SUITE("gateway") {
  TEST_CASE("a path finds its flow, and what stands in the place of the braces") {
    const Match file = find_route("GET", "/api/v1/files/a/b.txt");
    REQUIRE(file.route != nullptr);
    CHECK((file.route->answer == get_file));
    CHECK(file.path == "/a/b.txt");
    CHECK((find_route("HEAD", "/api/v1/files/a").route->answer == get_file));
    CHECK(find_route("GET", "/api/v1/list").path == "/");
    CHECK(find_route("GET", "/api/v1/list/a/").path == "/a");
    const Match node = find_route("POST", "/api/v1/nodes/7/drain");
    CHECK((node.route->answer == drain_node));
    CHECK(node.name == "7");
    const Match shared = find_route("GET", "/s/abc/files/x/y");
    CHECK((shared.route->answer == get_file_in_link));
    CHECK(shared.name == "abc");
    CHECK(shared.path == "/x/y");
  }

  TEST_CASE("what is not there is told from what is asked in the wrong way") {
    CHECK(find_route("GET", "/api/v1/nothing").route == nullptr);
    CHECK(find_route("GET", "/api/v1/filesystem").route == nullptr);
    CHECK(find_route("POST", "/api/v1/nodes/7/8/drain").route == nullptr);
    CHECK(find_route("POST", "/api/v1/files/a").allowed == "GET, PUT, DELETE");
  }
}
