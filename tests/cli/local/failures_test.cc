#include "cli/local/failures.h"

#include <doctest/doctest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

using namespace dfs;
using namespace dfs::cli;

namespace {

struct FailuresDirectory {
  std::string path = "/tmp/dfs_failures_test_XXXXXX";
  FailuresDirectory() { REQUIRE(mkdtemp(path.data()) != nullptr); }
  ~FailuresDirectory() { std::filesystem::remove_all(path); }
};

Failure failure(const std::string& trace, int64_t time_ms) {
  Failure one;
  one.trace = trace;
  one.time_ms = time_ms;
  one.command = "put";
  one.code = static_cast<uint16_t>(Code::timeout);
  one.cause = {{"trace", trace}};
  return one;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("a failure is found by the beginning of its trace, and the last by nothing") {
    const FailuresDirectory directory;
    const Failures failures(directory.path + "/state/zdfs");
    CHECK_FALSE(failures.find("").has_value());
    REQUIRE(failures.add(failure("0123456789abcdef", 5)).ok());
    REQUIRE(failures.add(failure("fedcba9876543210", 4)).ok());
    CHECK(failures.find("01234567")->time_ms == 5);
    CHECK(failures.find("fedcba98")->error().code == Code::timeout);
    CHECK(failures.find("")->time_ms == 5);
    CHECK(failures.find("fedcba98")->id() == "fedcba98");
    CHECK_FALSE(failures.find("0123456789abcdee").has_value());
  }

  TEST_CASE("however many failed, a bounded number of private files is kept") {
    const FailuresDirectory directory;
    const Failures failures(directory.path);
    for (int i = 0; i < 500; ++i) REQUIRE(failures.add(failure(std::to_string(i), i)).ok());
    size_t files = 0;
    for (const auto& file : std::filesystem::directory_iterator(directory.path)) {
      ++files;
      struct stat about {};
      REQUIRE(::stat(file.path().c_str(), &about) == 0);
      CHECK((about.st_mode & 0777) == 0600);
    }
    CHECK(files <= Failures::kPlaces);
    CHECK(failures.find("")->trace == "499");
  }

  TEST_CASE("what is damaged is passed over, and without a place nothing is kept") {
    const FailuresDirectory directory;
    std::ofstream(directory.path + "/3.failure") << "no failure";
    const Failures failures(directory.path);
    CHECK(failures.load().empty());
    CHECK(Failures("").add(failure("1", 1)).ok());
    CHECK(Failures("").load().empty());
  }
}
