// Transfers that were interrupted, and those that go on with them.
#include <doctest/doctest.h>

#include <filesystem>

#include "actors/client/local_files.h"
#include "tests/actors/client/fake_cluster.h"
#include "tests/actors/client/folder.h"
#include "tests/shrinking.h"

namespace dfs {
namespace {

constexpr size_t kBlocks = 12;

// Content that can be told from other content, as that of a local file can.
class NamedSource : public MemorySource {
 public:
  NamedSource(std::string bytes, std::string name)
      : MemorySource(std::move(bytes)), name_(std::move(name)) {}
  std::string identity() const override { return name_; }

 private:
  std::string name_;
};

Task<void> forget(Task<Result<TransferReport>> task) {
  const Result<TransferReport> report = co_await task;
  CHECK_MESSAGE(false, "the transfer ended before it was interrupted: ", report.code());
}

struct World : Folder {
  TransferOptions options(bool resume) {
    TransferOptions options;
    options.jobs = 2;
    options.resume.journal = std::make_shared<Journal>(at("journal"));
    options.resume.wanted = resume;
    options.resume.told = [this](uint64_t bytes, const std::string& why) {
      told_bytes = bytes;
      told_why = why;
    };
    return options;
  }
  std::shared_ptr<Source> source(const std::string& name = "first") const {
    return std::make_shared<NamedSource>(bytes, name);
  }
  Result<TransferReport> put(bool resume, const std::string& name = "first") {
    return cluster.run(cluster.client.put(source(name), "/f", options(resume)));
  }
  Result<TransferReport> get(bool resume) {
    return cluster.run(
        cluster.client.get("/f", file_sink(at("f"), {.resume = resume}), options(resume)));
  }

  // Ends the transfer, as Ctrl-C does, when so many blocks are noted.
  size_t interrupt(Task<Result<TransferReport>> transfer, size_t blocks) {
    TaskScope scope;
    scope.spawn(forget(std::move(transfer)));
    for (int i = 0; i < 100'000 && noted() < blocks; ++i) cluster.bus.advance(milliseconds(1));
    return noted();
  }
  size_t noted() {
    if (!std::filesystem::exists(at("journal"))) return 0;
    std::filesystem::copy_file(at("journal"), at("copy"),
                               std::filesystem::copy_options::overwrite_existing);
    const auto left = Journal(at("copy")).read();
    std::filesystem::remove(at("copy"));
    noted_bytes = left ? left->done_bytes() : 0;
    return left ? left->blocks.size() : 0;
  }

  uint32_t parts_written() const {
    uint32_t sum = 0;
    for (const auto& [id, node] : cluster.nodes) sum += node.parts;
    return sum;
  }
  uint32_t parts_read() const {
    uint32_t sum = 0;
    for (const auto& [id, node] : cluster.nodes) sum += node.reads;
    return sum;
  }

  FakeCluster cluster;
  std::string bytes = pattern(kBlocks * kMiB - 1000);  // as many blocks when encrypted
  uint64_t noted_bytes = 0;
  uint64_t told_bytes = 0;
  std::string told_why;
};

TEST_SUITE("client") {
  TEST_CASE("an interrupted put is gone on with: the same object, only the missing blocks") {
    World world;
    FakeCluster& cluster = world.cluster;
    const size_t done =
        world.interrupt(cluster.client.put(world.source(), "/f", world.options(false)), 5);
    REQUIRE(done >= 5);
    REQUIRE(cluster.commits.empty());
    const uint32_t before = world.parts_written();
    const auto report = world.put(true);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    CHECK(world.parts_written() - before == kBlocks - done);
    CHECK(report->bytes_resumed == world.noted_bytes);
    CHECK(world.told_bytes == world.noted_bytes);
    CHECK(report->copies_min == 2);
    CHECK(cluster.plans.size() == 1);
    REQUIRE(cluster.commits.size() == 1);
    CHECK(cluster.commits[0].invalid() == nullptr);
    CHECK(cluster.get() == world.bytes);
    CHECK(world.files() == 0);
  }

  TEST_CASE("an interrupted compressed put sends only the missing blocks") {
    World world;
    FakeCluster& cluster = world.cluster;
    cluster.compresses = true;
    world.bytes = shrinking(world.bytes);
    const size_t done =
        world.interrupt(cluster.client.put(world.source(), "/f", world.options(false)), 2);
    REQUIRE(done >= 2);
    const uint32_t before = world.parts_written();
    const auto report = world.put(true);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    CHECK(report->blocks < kBlocks);
    CHECK(world.parts_written() - before == report->blocks - done);
    CHECK(cluster.plans.size() == 1);
    CHECK((cluster.get() == world.bytes));
  }

  TEST_CASE("a put that was interrupted again and again sends each block once") {
    World world;
    FakeCluster& cluster = world.cluster;
    size_t done = 0;
    while (done + 3 < kBlocks) {
      done =
          world.interrupt(cluster.client.put(world.source(), "/f", world.options(true)), done + 2);
    }
    REQUIRE(world.put(true).ok());
    CHECK(cluster.plans.size() == 1);
    CHECK(world.parts_written() < 2 * kBlocks);  // those under way at an interruption come twice
    CHECK(cluster.get() == world.bytes);
  }

  TEST_CASE("a put begins anew when the file has changed, and when it was given up") {
    for (const bool changed : {false, true}) {
      CAPTURE(changed);
      World world;
      FakeCluster& cluster = world.cluster;
      world.interrupt(cluster.client.put(world.source(), "/f", world.options(false)), 5);
      if (!changed) cluster.lost.insert(101);
      const auto report = world.put(true, changed ? "second" : "first");
      REQUIRE_MESSAGE(report.ok(), report.error().text);
      CHECK(report->bytes_resumed == 0);
      CHECK(!world.told_why.empty());
      REQUIRE(cluster.commits.size() == 1);
      CHECK(cluster.commits[0].layout.object == 102);
      CHECK(cluster.get() == world.bytes);
    }
  }

  TEST_CASE("a put that did not hear of its commit is found to be done") {
    World world;
    FakeCluster& cluster = world.cluster;
    cluster.on_part = [&](NodeId, const WriteBlock& part) {
      // From now on the monitor hears and does not answer.
      if (part.index == kBlocks - 1) cluster.answers_commits = false;
    };
    const auto failed = world.put(false);
    REQUIRE(failed.code() == Code::timeout);
    REQUIRE(cluster.commits.size() >= 1);
    const size_t commits = cluster.commits.size();
    cluster.answers_commits = true;
    cluster.on_part = nullptr;
    const uint32_t before = world.parts_written();
    const auto report = world.put(true);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    CHECK(world.parts_written() == before);
    CHECK(cluster.commits.size() == commits);
    CHECK(report->copies_min == 2);
    CHECK(report->info.object == 101);
    CHECK(cluster.get() == world.bytes);
  }

  TEST_CASE("without --resume a put begins anew whatever is noted") {
    World world;
    world.interrupt(world.cluster.client.put(world.source(), "/f", world.options(false)), 5);
    const auto report = world.put(false);
    REQUIRE(report.ok());
    CHECK(report->bytes_resumed == 0);
    CHECK(world.cluster.commits[0].layout.object == 102);
    CHECK(world.files() == 0);
  }

  TEST_CASE("what a put had stored is sent again when its groups have changed since") {
    World world;
    FakeCluster& cluster = world.cluster;
    const size_t done =
        world.interrupt(cluster.client.put(world.source(), "/f", world.options(false)), 5);
    uint32_t refusals = 0;
    cluster.refuse_commit = [&](const CommitFile&) -> std::optional<Error> {
      if (refusals++ > 0) return std::nullopt;
      return Error{Code::stale_map, "a member left", {{"groups", "1"}}, 0};
    };
    const uint32_t before = world.parts_written();
    const auto report = world.put(true);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    CHECK(report->blocks_resent == 3);
    CHECK(world.parts_written() - before == kBlocks - done + 3);
    CHECK(cluster.get() == world.bytes);
  }

  TEST_CASE("a cluster that went away leaves a put to be gone on with, a refusal does not") {
    for (const Code code : {Code::unavailable, Code::denied}) {
      CAPTURE(code);
      World world;
      FakeCluster& cluster = world.cluster;
      cluster.refuse_write = [&](NodeId, const WriteBlock& part) -> std::optional<Error> {
        if (part.index < 6) return std::nullopt;
        return Error{code, "no more", {}, 0};
      };
      TransferOptions options = world.options(false);
      options.deadline = seconds(5);
      const auto failed = cluster.run(cluster.client.put(world.source(), "/f", options));
      REQUIRE(failed.code() == code);
      options.resume.journal.reset();
      cluster.bus.advance(seconds(1));
      CHECK(world.files() == (code == Code::unavailable ? 1 : 0));
      cluster.refuse_write = nullptr;
      const auto report = world.put(true);
      REQUIRE(report.ok());
      CHECK((report->bytes_resumed > 0) == (code == Code::unavailable));
      CHECK(cluster.get() == world.bytes);
    }
  }

  TEST_CASE("a file of an encrypted pool is put as a whole, under another key") {
    World world;
    world.cluster.encrypted = true;
    TaskScope scope;
    uint32_t parts = 0;
    world.cluster.on_part = [&](NodeId, const WriteBlock&) { ++parts; };
    scope.spawn(forget(world.cluster.client.put(world.source(), "/f", world.options(false))));
    while (parts < 5) world.cluster.bus.advance(milliseconds(1));
    scope.clear();
    CHECK(world.noted() == 0);
    const auto report = world.put(true);
    REQUIRE(report.ok());
    CHECK(report->bytes_resumed == 0);
    CHECK(world.told_why.find("encrypted") != std::string::npos);
    CHECK(world.cluster.commits[0].layout.object == 102);
    CHECK(world.cluster.get() == world.bytes);
  }

  TEST_CASE("nothing is noted of a small file") {
    World world;
    world.bytes.resize(kResumableBytesMin - 1);
    TransferOptions options = world.options(false);
    bool noted = false;
    world.cluster.on_part = [&](NodeId, const WriteBlock&) { noted |= world.files() > 0; };
    REQUIRE(world.cluster.run(world.cluster.client.put(world.source(), "/f", options)).ok());
    CHECK(!noted);
    world.bytes.resize(kResumableBytesMin);
    REQUIRE(world.cluster.run(world.cluster.client.put(world.source(), "/f", options)).ok());
    CHECK(noted);
  }

  TEST_CASE("an interrupted get is gone on with: only the missing blocks are read") {
    for (const bool encrypted : {false, true}) {
      CAPTURE(encrypted);
      World world;
      FakeCluster& cluster = world.cluster;
      cluster.encrypted = encrypted;
      REQUIRE(cluster.put(world.bytes).ok());
      const size_t done = world.interrupt(
          cluster.client.get("/f", file_sink(world.at("f")), world.options(false)), 5);
      cluster.bus.advance(seconds(1));
      CHECK(std::filesystem::exists(world.at("f.part")));
      const uint32_t before = world.parts_read();
      const auto report = world.get(true);
      REQUIRE_MESSAGE(report.ok(), report.error().text);
      CHECK(world.parts_read() - before == kBlocks - done);
      CHECK(report->bytes_resumed == world.noted_bytes);
      CHECK(content(world.at("f")) == world.bytes);
      CHECK(world.files() == 1);
    }
  }

  TEST_CASE("of what an interrupted get left only what is still right is kept") {
    World world;
    FakeCluster& cluster = world.cluster;
    REQUIRE(cluster.put(world.bytes).ok());
    const size_t done = world.interrupt(
        cluster.client.get("/f", file_sink(world.at("f")), world.options(false)), 5);
    cluster.bus.advance(seconds(1));
    std::string part = content(world.at("f.part"));
    part[5] = static_cast<char>(part[5] ^ 1);  // in the first block, which came first
    write_file(world.at("f.part"), part);
    const uint32_t before = world.parts_read();
    REQUIRE(world.get(true).ok());
    CHECK(world.parts_read() - before == kBlocks - done + 1);
    CHECK(content(world.at("f")) == world.bytes);
  }

  TEST_CASE("a get begins anew when there is another version, and when its part is gone") {
    for (const bool another : {false, true}) {
      CAPTURE(another);
      World world;
      FakeCluster& cluster = world.cluster;
      REQUIRE(cluster.put(world.bytes).ok());
      world.interrupt(cluster.client.get("/f", file_sink(world.at("f")), world.options(false)), 5);
      cluster.bus.advance(seconds(1));
      if (another) {
        world.bytes[0] = static_cast<char>(world.bytes[0] ^ 1);
        REQUIRE(cluster.put(world.bytes).ok());
      } else {
        std::filesystem::remove(world.at("f.part"));
      }
      const auto report = world.get(true);
      REQUIRE_MESSAGE(report.ok(), report.error().text);
      CHECK(report->bytes_resumed == 0);
      CHECK(world.told_why.empty() != another);
      CHECK(content(world.at("f")) == world.bytes);
      CHECK(world.files() == 1);
    }
  }
}

}  // namespace
}  // namespace dfs
