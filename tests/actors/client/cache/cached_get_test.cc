// What a get takes from the cache of this machine, and what it leaves there.
#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"
#include "tests/sim/sim_disk.h"

namespace dfs {
namespace {

using sim::SimDisk;

struct CachedCluster : FakeCluster {
  explicit CachedCluster(std::shared_ptr<SimDisk> own = std::make_shared<SimDisk>())
      : FakeCluster(4, 2, 4 * kMiB, std::make_shared<DiskCache>(own, "/cache", 64 * kMiB)),
        disk(std::move(own)) {}

  uint32_t reads() {
    uint32_t all = 0;
    for (auto& [id, node] : nodes) all += std::exchange(node.reads, 0);
    return all;
  }
  // The bytes that were asked for, and how many parts the nodes sent for that.
  std::string read(uint32_t parts, TransferOptions options = {}, bool in_order = true) {
    const auto sink = std::make_shared<MemorySink>(in_order);
    reads();
    report = run(client.get("/f", sink, std::move(options)));
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    CHECK(reads() == parts);
    return sink->bytes();
  }

  std::shared_ptr<SimDisk> disk;
  Result<TransferReport> report = TransferReport{};
};

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("what was read once is not read from the cluster again") {
    for (const bool encrypts : {false, true}) {
      CAPTURE(encrypts);
      CachedCluster cluster;
      cluster.encrypted = encrypts;
      const std::string bytes = pattern(9 * kMiB + 77);
      REQUIRE(cluster.put(bytes).ok());
      CHECK(cluster.read(10) == bytes);
      CHECK(cluster.report->bytes_cached == 0);
      for (const bool in_order : {true, false}) {
        CHECK(cluster.read(0, {}, in_order) == bytes);
        CHECK(cluster.report->bytes_cached >= bytes.size());
      }
      const uint32_t opens = cluster.opens;
      CHECK(cluster.read(0) == bytes);
      CHECK(cluster.opens == opens + 1);  // the one round trip
    }
  }

  TEST_CASE("new content is seen at once, and the old one is still there for the past") {
    CachedCluster cluster;
    const std::string old = pattern(3 * kMiB);
    REQUIRE(cluster.put(old).ok());
    CHECK(cluster.read(3) == old);
    const OpenFileReply before = cluster.files["/f"];
    const std::string fresh(3 * kMiB, 'n');
    REQUIRE(cluster.put(fresh).ok());
    CHECK(cluster.read(3) == fresh);
    cluster.files["/f"] = before;
    CHECK(cluster.read(0) == old);
  }

  TEST_CASE("an object of the same number in another cluster is another one") {
    const auto disk = std::make_shared<SimDisk>();
    for (const char name : {'a', 'b'}) {
      CachedCluster cluster(disk);
      cluster.name = std::string(32, name);
      REQUIRE(cluster.put(pattern(2 * kMiB)).ok());
      CHECK(cluster.read(2) == pattern(2 * kMiB));
      CHECK(cluster.read(0) == pattern(2 * kMiB));
    }
  }

  TEST_CASE("a range brings its parts, and takes those that are there") {
    CachedCluster cluster;
    const std::string bytes = pattern(8 * kMiB);
    REQUIRE(cluster.put(bytes).ok());
    TransferOptions middle;
    middle.range = {3 * kMiB + 5, kMiB};
    CHECK(cluster.read(2, middle) == bytes.substr(3 * kMiB + 5, kMiB));
    CHECK(cluster.read(0, middle) == bytes.substr(3 * kMiB + 5, kMiB));
    CHECK(cluster.read(6) == bytes);
    CHECK(cluster.report->bytes_cached == 2 * kMiB);
    CHECK(cluster.read(0) == bytes);
  }

  TEST_CASE("damage in the cache is noticed, fetched anew and mended") {
    for (const bool encrypts : {false, true}) {
      CAPTURE(encrypts);
      CachedCluster cluster;
      cluster.encrypted = encrypts;
      const std::string bytes = pattern(3 * kMiB);
      REQUIRE(cluster.put(bytes).ok());
      CHECK(cluster.read(encrypts ? 4 : 3) == bytes);
      const auto names = cluster.disk->list("/cache");
      for (const std::string& name : *names) {
        if (name.starts_with(cluster.name)) cluster.disk->flip("/cache/" + name, 2 * kMiB);
      }
      CHECK(cluster.read(1) == bytes);
      CHECK(cluster.read(0) == bytes);
    }
  }

  TEST_CASE("nothing of an encrypted file is in the cache as it is") {
    CachedCluster cluster;
    cluster.encrypted = true;
    const std::string bytes(2 * kMiB, 'p');
    REQUIRE(cluster.put(bytes).ok());
    CHECK(cluster.read(3) == bytes);
    size_t files = 0;
    const auto names = cluster.disk->list("/cache");
    for (const std::string& name : *names) {
      const auto file = cluster.disk->open("/cache/" + name, {.read_only = true});
      REQUIRE(file.ok());
      const auto kept = cluster.disk->peek("/cache/" + name, 0, *(*file)->size());
      REQUIRE(kept.has_value());
      CHECK(kept->find("pppppppp") == std::string::npos);
      files += kept->size() > kMiB ? 1 : 0;
    }
    CHECK(files == 1);
  }

  TEST_CASE("who wants no cache, or a certain node, gets neither from it nor leaves anything") {
    CachedCluster cluster;
    const std::string bytes = pattern(2 * kMiB);
    REQUIRE(cluster.put(bytes).ok());
    TransferOptions none, reading, node;
    none.cache = CacheUse::none;
    reading.cache = CacheUse::read;
    node.from = 1;
    for (const TransferOptions& options : {none, reading, node}) {
      CHECK(cluster.read(2, options) == bytes);
      CHECK(cluster.cache->status()->objects == 0);
    }
    CHECK(cluster.read(2) == bytes);
    CHECK(cluster.read(0, reading) == bytes);
    CHECK(cluster.read(2, none) == bytes);
    CHECK(cluster.read(2, node) == bytes);
  }

  TEST_CASE("a cache disk that is full, read-only or broken fails no get") {
    using Operation = SimDisk::Operation;
    for (const Code code : {Code::no_space, Code::io_error}) {
      for (const Operation broken : {Operation::write, Operation::create, Operation::open,
                                     Operation::read, Operation::make_directories}) {
        CAPTURE(static_cast<int>(broken));
        CachedCluster cluster;
        const std::string bytes = pattern(3 * kMiB);
        REQUIRE(cluster.put(bytes).ok());
        cluster.disk->fault = [&](Operation operation, const std::string&) {
          return operation == broken ? Result<void>(code, "the disk says no") : Result<void>();
        };
        CHECK(cluster.read(3) == bytes);
        CHECK(cluster.read(3) == bytes);
        TransferOptions pin;
        pin.cache = CacheUse::pin;
        const auto sink = std::make_shared<MemorySink>(true);
        CHECK(cluster.run(cluster.client.get("/f", sink, pin)).code() == Code::local_io);
        // What was there before can still be read where only writing fails.
        cluster.disk->fault = nullptr;
        CHECK(cluster.read(3) == bytes);
        if (broken != Operation::write) continue;
        cluster.disk->fault = [&](Operation operation, const std::string&) {
          return operation == broken ? Result<void>(code, "the disk says no") : Result<void>();
        };
        CHECK(cluster.read(0) == bytes);
      }
    }
  }

  TEST_CASE("while another process makes room a get waits for nothing, and keeps its parts then") {
    CachedCluster cluster;
    const std::string bytes = pattern(2 * kMiB);
    REQUIRE(cluster.put(bytes).ok());
    REQUIRE(cluster.disk->make_directories("/cache").ok());
    auto room = cluster.disk->lock("/cache/lock");
    REQUIRE(room.ok());
    cluster.bus.after(milliseconds(300), [&] { room->reset(); });
    CHECK(cluster.read(2) == bytes);
    CHECK(cluster.report->elapsed < milliseconds(100));
    CHECK(cluster.read(0) == bytes);
  }

  TEST_CASE("a pinned file is there whole, however many parts it has") {
    CachedCluster cluster;
    const std::string bytes = pattern(50 * kMiB);
    REQUIRE(cluster.put(bytes).ok());
    CHECK(cluster.read(50) == bytes);  // too large to be kept unasked
    TransferOptions pin;
    pin.cache = CacheUse::pin;
    CHECK(cluster.read(50, pin) == bytes);
    CHECK(cluster.read(0, pin) == bytes);
    const auto status = cluster.cache->status();
    REQUIRE(status->pins.size() == 1);
    CHECK(status->pins[0].path == "/f");
    CHECK(status->pins[0].kept_bytes == 50 * kMiB);
    CHECK(status->served_bytes == 50 * kMiB);
  }
}

}  // namespace dfs
