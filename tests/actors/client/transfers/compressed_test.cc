// Puts and gets in a pool that compresses.
#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"
#include "tests/shrinking.h"

namespace dfs {
namespace {

struct CompressingCluster : FakeCluster {
  explicit CompressingCluster(bool with_key) {
    compresses = true;
    encrypted = with_key;
  }
  Code send(const std::string& bytes, bool as_stream = false) {
    return run(client.put(std::make_shared<MemorySource>(bytes, as_stream), "/f", {})).code();
  }
};

TEST_SUITE("client") {
  TEST_CASE("compressed files and streams come back, and their first block has the final seal") {
    for (const size_t size : {kFrameBytes + 1, kMiB, 4 * kMiB + 5}) {
      for (const int kind : {0, 1, 2, 3}) {
        CAPTURE(size);
        CAPTURE(kind);
        CompressingCluster cluster(kind >= 2);
        FileHint hint;
        cluster.on_part = [&](NodeId, const WriteBlock& part) {
          if (part.index == 0 && part.offset == 0) hint = part.file_hint;
        };
        const std::string bytes = shrinking(pattern(size));
        REQUIRE(cluster.send(bytes, kind % 2 == 1) == Code::ok);
        const CommitFile& commit = cluster.commits.back();
        CHECK(commit.size == size);
        CHECK(commit.crc32c == crc32c(bytes));
        CHECK(hint.seal.compression == commit.seal.compression);
        CHECK(hint.size == commit.seal.stored_size(size));
        CHECK(hint.size < size * 2 / 3);
        CHECK((cluster.get() == bytes));
      }
    }
  }

  TEST_CASE("content that cannot be compressed becomes an ordinary object") {
    for (const size_t size : {2 * kMiB, 2 * kMiB + 1}) {
      CompressingCluster cluster(false);
      REQUIRE(cluster.send(pattern(size)) == Code::ok);
      CHECK(!cluster.commits.back().seal.changes_bytes());
      CHECK((cluster.get() == pattern(size)));
    }
  }

  TEST_CASE("a compressed put makes the same blocks again after stale_map; a stream cannot") {
    for (const int kind : {0, 1, 2}) {
      CAPTURE(kind);
      CompressingCluster cluster(kind == 1);
      cluster.refuse_commit = [&](const CommitFile&) -> std::optional<Error> {
        if (cluster.commits.size() > 1) return std::nullopt;
        for (auto& node : cluster.nodes) node.second.blocks.clear();
        return Error{Code::stale_map, "the groups have changed"};
      };
      const std::string bytes = shrinking(pattern(4 * kMiB), kMiB + 100);
      REQUIRE(cluster.send(bytes, kind == 2) == (kind == 2 ? Code::stale_map : Code::ok));
      if (kind == 2) continue;
      CHECK(cluster.commits.at(0).seal == cluster.commits.at(1).seal);
      CHECK((cluster.get() == bytes));
    }
  }

  TEST_CASE("a range of a compressed file has its bytes, and a small one moves little") {
    const std::string bytes = shrinking(pattern(kPageContentBytes + 100'000), kMiB);
    for (const bool encrypted : {false, true}) {
      CompressingCluster cluster(encrypted);
      REQUIRE(cluster.send(bytes) == Code::ok);
      uint64_t moved = 0;
      cluster.on_read = [&](NodeId, const ReadBlock& read) { moved += read.length; };
      for (const uint64_t edge : {kFrameBytes, kMiB, 3 * kMiB, kPageContentBytes, bytes.size()}) {
        for (const uint64_t length : {1, 4096, 4097, 1'500'000}) {
          CAPTURE(edge);
          CAPTURE(length);
          TransferOptions options;
          options.range = {edge - 4096, length};
          moved = 0;
          CHECK((cluster.get(options) == bytes.substr(edge - 4096, length)));
          if (length <= 4096) CHECK(moved <= 80 * 1024);
        }
      }
    }
  }
}

}  // namespace
}  // namespace dfs
