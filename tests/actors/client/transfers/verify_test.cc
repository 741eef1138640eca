// --verify: what was moved is read again and compared.
#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"

namespace dfs {
namespace {

// Holds other bytes than it was given, as a bad disk may.
struct BadSink : MemorySink {
  Result<size_t> read(uint64_t offset, void* out, size_t size) override {
    const size_t got = std::min<size_t>(size, bytes().size() - offset);
    std::memcpy(out, bytes().data() + offset, got);
    if (bad && offset <= 3 * kMiB && offset + got > 3 * kMiB) static_cast<char*>(out)[0] ^= 1;
    return got;
  }
  Result<void> settle() override {
    ++settled;
    return {};
  }
  bool bad = false;
  int settled = 0;
};

TransferOptions verified() {
  TransferOptions options;
  options.verify = true;
  return options;
}

TEST_SUITE("client") {
  TEST_CASE("a verified put reads every copy of every block") {
    for (const bool encrypted : {false, true}) {
      CAPTURE(encrypted);
      FakeCluster cluster(4, 2);
      cluster.encrypted = encrypted;
      std::map<uint32_t, std::set<NodeId>> read;  // by block
      cluster.on_read = [&](NodeId node, const ReadBlock& block) {
        read[block.index].insert(node);
      };
      const auto report = cluster.put(pattern(6 * kMiB - 200), verified());
      REQUIRE_MESSAGE(report.ok(), report.error().text);
      REQUIRE(read.size() == 6);
      for (const auto& [index, nodes] : read) CHECK(nodes.size() == 2);
    }
  }

  TEST_CASE("a verified put finds the one copy that is another content") {
    FakeCluster cluster(4, 2);
    cluster.refuse_commit = [&](const CommitFile&) -> std::optional<Error> {
      // Of block 2, in group 3, the second copy; its checksum is that of the wrong bytes.
      for (auto& [key, bytes] : cluster.nodes[4].blocks) {
        if (std::get<1>(key) == 2) bytes[77] = static_cast<char>(bytes[77] ^ 1);
      }
      return std::nullopt;
    };
    const auto report = cluster.put(pattern(6 * kMiB), verified());
    REQUIRE(report.code() == Code::corrupt);
    CHECK(report.error().text.find("copy 2 of 2") != std::string::npos);
    CHECK(report.error().cause.at("byte") == std::to_string(2 * kMiB + 77));
  }

  TEST_CASE("a verified put of a small file compares what the heads have") {
    FakeCluster cluster;
    REQUIRE(cluster.put(pattern(100), verified()).ok());
    CHECK(cluster.opens == 1);
    auto stream = std::make_shared<MemorySource>(pattern(100), true);
    CHECK(cluster.run(cluster.client.put(stream, "/s", verified())).code() == Code::usage);
  }

  TEST_CASE("a verified get is finished only when what was written reads back the same") {
    for (const bool bad : {false, true}) {
      CAPTURE(bad);
      FakeCluster cluster;
      const std::string bytes = pattern(5 * kMiB + 3);
      REQUIRE(cluster.put(bytes).ok());
      const auto sink = std::make_shared<BadSink>();
      sink->bad = bad;
      const auto report = cluster.run(cluster.client.get("/f", sink, verified()));
      CHECK(report.code() == (bad ? Code::corrupt : Code::ok));
      CHECK(sink->finished() == !bad);
      CHECK(sink->settled == 1);
    }
  }
}

}  // namespace
}  // namespace dfs
