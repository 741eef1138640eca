#include "cli/commands/walking.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>

using namespace dfs::cli;

TEST_SUITE("cli") {
  TEST_CASE("patterns are read from files as editors save them") {
    char path[] = "/tmp/dfs-globs-XXXXXX";
    const int file = mkstemp(path);
    REQUIRE(file >= 0);
    const std::string text = "\ufeff# not these\r\n*.o\r\n\r\n  - build/ \r\n#end";
    REQUIRE(write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size()));
    close(file);
    const auto globs = read_globs(path);
    unlink(path);
    REQUIRE(globs.ok());
    CHECK(*globs == std::vector<std::string>{"*.o", "build/"});
    CHECK(read_globs(path).code() == dfs::Code::local_io);
  }
}
