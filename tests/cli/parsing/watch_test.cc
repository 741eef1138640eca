#include "cli/parsing/watch.h"

#include <doctest/doctest.h>

using namespace dfs;
using namespace dfs::cli;

namespace {

Event event(const std::string& topic, std::map<std::string, std::string> fields) {
  Event event;
  event.topic = topic;
  event.index = 12;
  event.fields = std::move(fields);
  return event;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("the path of a change is the one that is watched") {
    CHECK(path_of(event("removed", {{"path", "/a/x"}}), "/a") == "/a/x");
    const Event moved = event("file-renamed", {{"from", "/a/x"}, {"to", "/b/x"}});
    CHECK(path_of(moved, "/a") == "/a/x");
    CHECK(path_of(moved, "/b") == "/b/x");
    CHECK(path_of(moved, "/") == "/b/x");
    CHECK(path_of(event("file-renamed", {{"from", "/a"}, {"to", "/ab"}}), "/a") == "/a");
    // What may not be known is not there.
    CHECK(path_of(event("file-renamed", {{"from", "/a/x"}}), "/a") == "/a/x");
    CHECK(path_of(event("file-renamed", {{"to", "/a/x"}}), "/a") == "/a/x");
  }

  TEST_CASE("each mark in the words becomes the path, and nothing in the path does") {
    using Words = std::vector<std::string>;
    CHECK(command_for({"cp", "{}", "to/{}.{}", "{ }"}, "/p") ==
          Words{"cp", "/p", "to//p./p", "{ }"});
    CHECK(command_for({"{}"}, "/a{}b") == Words{"/a{}b"});
  }

  TEST_CASE("the environment tells what happened, and how often") {
    const WatchedChange change{event("file-renamed", {{"from", "/b/x"}, {"to", "/a/x"}}), 3};
    const auto variables = variables_for(change, "/a");
    CHECK(variables.at("DFS_EVENT_TOPIC") == "file-renamed");
    CHECK(variables.at("DFS_EVENT_PATH") == "/a/x");
    CHECK(variables.at("DFS_EVENT_FROM") == "/b/x");
    CHECK(variables.at("DFS_EVENT_INDEX") == "12");
    CHECK(variables.at("DFS_EVENT_COUNT") == "3");
  }
}
