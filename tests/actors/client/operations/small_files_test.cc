#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"

namespace dfs {
namespace {

SmallFile small_file(const std::string& path, size_t size) {
  SmallFile file;
  file.path = path;
  file.content.bytes = pattern(size);
  return file;
}

TEST_SUITE("client") {
  TEST_CASE("small files are put together, each with its own checksum and version") {
    FakeCluster cluster;
    REQUIRE(cluster.put(pattern(5), {}, "/d/b").ok());
    const auto reports = cluster.run(cluster.client.put_small(
        {small_file("/d/a", 4096), small_file("/d/b", 100), small_file("/d/sub/c", 0)}, {}));
    REQUIRE_MESSAGE(reports.ok(), reports.error().text);
    REQUIRE(cluster.small_commits.size() == 1);
    REQUIRE(reports->size() == 3);
    CHECK(cluster.get({}, "/d/a") == pattern(4096));
    CHECK(cluster.get({}, "/d/b") == pattern(100));
    CHECK(cluster.get({}, "/d/sub/c").empty());
    CHECK(reports->at(0).info.crc32c == crc32c(pattern(4096)));
    CHECK(reports->at(0).bytes == 4096);
    CHECK(reports->at(0).receipt.synced);
    CHECK(reports->at(1).info.version == 2);
  }

  TEST_CASE("a link in the way of one file is an error for all, and the caller's to resolve") {
    FakeCluster cluster;
    cluster.links["/l"] = "/real";
    const auto reports =
        cluster.run(cluster.client.put_small({small_file("/a", 10), small_file("/l/b", 10)}, {}));
    CHECK(reports.code() == Code::is_link);
  }

  TEST_CASE("what a put gives a file travels with its content") {
    for (const size_t size : {size_t{10}, size_t{3} << 20}) {
      FakeCluster cluster;
      TransferOptions options;
      options.mode = 0755;
      options.given.umask = 022;
      options.given.set_modified = true;
      options.given.modified_ns = 1'600'000'000'123'456'789;
      options.expected_ino = 7;
      REQUIRE(cluster.put(pattern(size), options).ok());
      REQUIRE(cluster.commits.size() == 1);
      CHECK(cluster.commits[0].mode == 0755);
      CHECK(same(cluster.commits[0].given, options.given));
      CHECK(cluster.commits[0].expected_ino == 7);
    }
  }

  TEST_CASE("files are copied together, wherever links lead, and each link is asked about once") {
    FakeCluster cluster;
    cluster.links["/l"] = "/real";
    cluster.links["/m"] = "/";
    CopyFiles request;
    for (size_t i = 0; i < kCopiesPerCommitMax; ++i) {
      request.copies.push_back({"/l/" + std::to_string(i), "/m/" + std::to_string(i)});
    }
    const auto made = cluster.run(cluster.client.copy_files(request, {}));
    REQUIRE_MESSAGE(made.ok(), made.error().text);
    CHECK(made->files.size() == kCopiesPerCommitMax);
    CHECK(cluster.resolves == 2);
    REQUIRE(cluster.copies.size() == 1);
    CHECK(cluster.copies[0].copies[255].from == "/real/255");
    CHECK(cluster.copies[0].copies[255].to == "/255");
    request.copies.push_back(request.copies[0]);
    CHECK(cluster.run(cluster.client.copy_files(request, {})).code() == Code::invalid);
  }

  TEST_CASE("more files that are links than one path may have on its way are copied together") {
    FakeCluster cluster;
    CopyFiles request;
    for (size_t i = 0; i < 2 * kLinksMax; ++i) {
      const std::string name = std::to_string(i);
      cluster.links["/l" + name] = "/f" + name;
      request.copies.push_back({"/l" + name, "/t" + name});
    }
    REQUIRE(cluster.run(cluster.client.copy_files(request, {})).ok());
    CHECK(cluster.copies[0].copies[79].from == "/f79");
  }
}

}  // namespace
}  // namespace dfs
