// append and truncate, which make a new version out of the one that is there.
#include "tests/actors/client/fake_cluster.h"

namespace dfs {
namespace {

struct Rewriting : FakeCluster {
  Result<TransferReport> append(const std::vector<std::string>& pieces) {
    std::vector<std::shared_ptr<Source>> sources;
    for (const std::string& piece : pieces) {
      sources.push_back(std::make_shared<MemorySource>(piece));
    }
    return run(client.append(sources, "/f", {}));
  }
  Result<TransferReport> resize(Resize::How how, uint64_t bytes) {
    return run(client.truncate("/f", Resize{how, bytes}, {}));
  }
  // Refuses as the monitor does a commit that was made from another version.
  void judge_versions() {
    refuse_commit = [this](const CommitFile& commit) -> std::optional<Error> {
      const uint64_t version = files[commit.path].info.version;
      if (commit.expected_version == version) return std::nullopt;
      return Error{commit.expected_version == 0 ? Code::exists : Code::conflict, "changed", {}, 0};
    };
  }
};

TransferOptions only_new() {
  TransferOptions options;
  options.expected_version = 0;
  return options;
}

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("an append keeps what is there and adds all pieces in their order") {
    for (const bool encrypted : {false, true}) {
      for (const size_t size : {size_t{0}, size_t{10}, size_t{4096}, kMiB - 16, 2 * kMiB + 77}) {
        for (const size_t more : {size_t{1}, size_t{4096}, kMiB, kMiB + 3}) {
          CAPTURE(encrypted);
          CAPTURE(size);
          CAPTURE(more);
          Rewriting cluster;
          cluster.encrypted = encrypted;
          const std::string old = pattern(size);
          const std::string added = pattern(more);
          REQUIRE(cluster.put(old).ok());
          const auto report = cluster.append({added, "", "end"});
          REQUIRE_MESSAGE(report.ok(), report.error().text);
          CHECK(report->info.size == size + more + 3);
          CHECK(cluster.commits.back().expected_version == 1);
          CHECK(cluster.get() == old + added + "end");
        }
      }
    }
  }

  TEST_CASE("truncate cuts, and fills with zeros") {
    using How = Resize::How;
    const std::string old = pattern(2 * kMiB + 5);
    const auto result = [&](How how, uint64_t bytes) {
      Rewriting cluster;
      REQUIRE(cluster.put(old).ok());
      const auto report = cluster.resize(how, bytes);
      REQUIRE_MESSAGE(report.ok(), report.error().text);
      return cluster.get();
    };
    CHECK(result(How::to, 0).empty());
    CHECK(result(How::to, kMiB + 1) == old.substr(0, kMiB + 1));
    CHECK(result(How::smaller_by, 5) == old.substr(0, 2 * kMiB));
    CHECK(result(How::smaller_by, UINT64_MAX).empty());
    CHECK(result(How::larger_by, 3) == old + std::string(3, '\0'));
    CHECK(result(How::to, 4 * kMiB) == old + std::string(2 * kMiB - 5, '\0'));
  }

  TEST_CASE("a size that is there already makes no new version, and none can be too large") {
    Rewriting cluster;
    REQUIRE(cluster.put("12345").ok());
    const auto report = cluster.resize(Resize::How::to, 5);
    REQUIRE(report.ok());
    CHECK(report->info.version == 1);
    CHECK(cluster.commits.size() == 1);
    CHECK(cluster.resize(Resize::How::larger_by, UINT64_MAX).code() == Code::too_large);
    CHECK(cluster.resize(Resize::How::to, UINT64_MAX).code() == Code::too_large);
    CHECK(cluster.resize(Resize::How::to, UINT64_MAX - 1).code() == Code::too_large);
  }

  TEST_CASE("appends at the same time all arrive, each whole") {
    Rewriting cluster;
    cluster.judge_versions();
    REQUIRE(cluster.put("", only_new()).ok());
    constexpr size_t kWriters = 12;
    size_t over = 0;
    const auto write = [](Rewriting* its, size_t number, size_t* done) -> Task<void> {
      std::vector<std::shared_ptr<Source>> sources;
      const std::string line = "line " + std::to_string(number) + "\n";
      sources.push_back(std::make_shared<MemorySource>(line));
      Task<Result<TransferReport>> appending = its->client.append(std::move(sources), "/f", {});
      const Result<TransferReport> report = co_await appending;
      CHECK_MESSAGE(report.ok(), report.error().text);
      ++*done;
    };
    for (size_t i = 0; i < kWriters; ++i) cluster.client.scope().spawn(write(&cluster, i, &over));
    for (int i = 0; i < 60'000 && over < kWriters; ++i) cluster.bus.advance(milliseconds(1));
    REQUIRE(over == kWriters);
    const std::string bytes = cluster.get();
    CHECK(std::count(bytes.begin(), bytes.end(), '\n') == kWriters);
    for (size_t i = 0; i < kWriters; ++i) {
      CHECK(bytes.find("line " + std::to_string(i) + "\n") != std::string::npos);
    }
    CHECK(cluster.commits.size() > kWriters + 1);  // some were beaten, and came again
  }

  TEST_CASE("who is beaten again and again gives up, and the file is as others left it") {
    Rewriting cluster;
    REQUIRE(cluster.put("theirs").ok());
    cluster.refuse_commit = [](const CommitFile&) {
      return Error{Code::conflict, "the file was changed by someone else", {}, 0};
    };
    CHECK(cluster.append({"ours"}).code() == Code::conflict);
    CHECK(cluster.commits.size() == 1 + Client::kRewritesMax);
    CHECK(cluster.get() == "theirs");
  }

  TEST_CASE("a version that comes while the old one is read begins the append anew") {
    Rewriting cluster;
    cluster.judge_versions();
    const std::string old = pattern(3 * kMiB);
    REQUIRE(cluster.put(old, only_new()).ok());
    bool changed = false;
    cluster.on_read = [&](NodeId, const ReadBlock&) {
      if (!std::exchange(changed, true)) ++cluster.files["/f"].info.version;
    };
    REQUIRE(cluster.append({"end"}).ok());
    CHECK(cluster.get() == old + "end");
  }

  TEST_CASE("what cannot be read again is not appended") {
    Rewriting cluster;
    std::vector<std::shared_ptr<Source>> sources;
    sources.push_back(std::make_shared<MemorySource>("x", true));
    CHECK(cluster.run(cluster.client.append(sources, "/f", {})).code() == Code::invalid);
  }
}

}  // namespace dfs
