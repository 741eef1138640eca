#include "broker/recent_log.h"

#include <doctest/doctest.h>

namespace dfs {

TEST_SUITE("broker") {
  TEST_CASE("the recent log keeps only listed numbers and words, and its warnings stay") {
    RecentLog log;
    log.add(Level::warn, "storage", "write failed",
            {{"node", "7"},
             {"group", "lawyers"},
             {"name", "2024"},
             {"path", "/denied"},
             {"why", "/plans.txt: Input/output error"}});
    for (size_t i = 0; i <= RecentLog::kLinesMax; ++i) log.add(Level::info, "storage", "idle", {});
    log.add(Level::debug, "storage", "detail", {});
    const std::vector<std::string> lines = log.lines();
    REQUIRE(lines.size() == RecentLog::kLinesMax + 1);
    CHECK(lines.front().ends_with(
        R"(Z warn storage "write failed" node=7 group=- name=- path=- why="Input/output error")"));
    CHECK(lines.back().ends_with("idle"));
  }
}

}  // namespace dfs
