#include "cli/local/local_cache.h"

#include <doctest/doctest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>

#include "actors/client/cache/disk_cache.h"

using namespace dfs;
using namespace dfs::cli;

namespace {

// Gone at the end of the scope.
struct TemporaryDirectory {
  std::string path = "/tmp/dfs_cache_test_XXXXXX";
  TemporaryDirectory() { REQUIRE(mkdtemp(path.data()) != nullptr); }
  ~TemporaryDirectory() { std::filesystem::remove_all(path); }
};

mode_t mode_of(const std::string& path) {
  struct stat about {};
  REQUIRE(::stat(path.c_str(), &about) == 0);
  return about.st_mode & 0777;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("the cache is for its user alone") {
    const TemporaryDirectory top;
    const std::string directory = top.path + "/of/user";
    auto cache = open_cache(directory, 64 << 20);
    REQUIRE(cache.ok());
    CHECK_FALSE(std::filesystem::exists(directory));  // until there is something to keep
    const CacheKey key{"c1", 1, 5000, 0};
    const auto object = (*cache)->admit(key, 0, 1);
    REQUIRE_MESSAGE(object.ok(), object.error().text);
    CHECK(mode_of(directory) == 0700);
    CHECK(mode_of(directory + "/" + key.name()) == 0600);
    CHECK(open_cache(directory, 64 << 20).ok());
    std::filesystem::permissions(directory, std::filesystem::perms(0750));
    const auto open = open_cache(directory, 64 << 20);
    REQUIRE_FALSE(open.ok());
    CHECK(open.error().text.find("chmod 700") != std::string::npos);
  }

  TEST_CASE("without a size or a place there is no cache") {
    CHECK(open_cache("/tmp", 0).code() == Code::usage);
    CHECK(open_cache("", 1 << 20).code() == Code::usage);
  }
}
