// New blocks overwrite the space of removed ones. crash_test.cc cuts the power at random meanwhile.
#include <doctest/doctest.h>

#include "tests/actors/storage/store_fixture.h"

namespace dfs::storage {

namespace {

constexpr Duration kReusePeriod = std::chrono::minutes(5);
constexpr uint64_t kReusedBytes = 4 << 20;  // of a segment

// Segment 1 holds three blocks of object 1.
struct ReuseFixture : StoreFixture {
  explicit ReuseFixture(const std::string& first = content(0, kPartBytes))
      : StoreFixture(
            {.directory = "/data", .segment_bytes = kReusedBytes, .reuse_period = kReusePeriod}) {
    REQUIRE(start());
    REQUIRE(put({1, 0, 1}, first));
    for (const uint32_t i : {1, 2}) REQUIRE(put({1, i, 1}, content(i, kPartBytes)));
  }

  void remove_old() { REQUIRE(remove({{1, 0, 1}, {1, 1, 1}, {1, 2, 1}})); }
  void wait(Duration time) {
    bus->advance(time);
    store->refresh_space();
    settle();
  }
  // Whether the file of this segment has the content of block 2 at its old place.
  bool shows_old(uint32_t number) {
    const uint64_t offset = 2 * kAlignment + 2 * extent_bytes(kAlignment, kPartBytes);
    return disk.holds(segment(number)) &&
           disk.peek(segment(number), offset, kPartBytes) == content(2, kPartBytes);
  }
  size_t dead_rows() {
    size_t count = 0;
    REQUIRE(scan_free(table, [&](const FreeRange&) { ++count; }));
    return count;
  }
};

// One page that passes for an extent header, except that a later version wrote it.
std::string header_of_newer_format() {
  std::string page(kAlignment, '\0');
  seal_extent_header({}, reinterpret_cast<uint8_t*>(page.data()), kAlignment);
  page[11] = kSegmentFormat + 1;
  std::string crc;
  append_u32(crc,
             crc32c(page.data() + kSealBytes, page.size() - kSealBytes, crc32c(page.data(), 20)));
  return page.replace(20, crc.size(), crc);
}

// Segments 1 to `count`, without files. Segment n has n live bytes.
Segments segments_up_to(uint32_t count) {
  Recovered recovered;
  for (uint32_t n = 1; n <= count; ++n) recovered.segments.push_back({n, n, kReusedBytes, n, 1});
  Segments segments;
  segments.adopt(recovered);
  return segments;
}

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("the file of an emptied segment becomes the next segment") {
    ReuseFixture f;
    f.remove_old();
    CHECK(f.shows_old(1));
    REQUIRE(f.put({2, 0, 1}, "new"));
    CHECK(!f.disk.holds(f.segment(1)));
    CHECK(f.shows_old(2));
    CHECK(f.dead_rows() == 0);
    CHECK(*f.get({2, 0, 1}) == "new");
    CHECK(f.get({1, 2, 1}).code() == Code::no_such_block);
  }

  TEST_CASE("zeros of a new block do not show the content of a removed one") {
    ReuseFixture f;
    f.remove_old();
    const std::string sparse = "x" + std::string(2 * kPartBytes, '\0') + "y";
    REQUIRE(f.put({2, 0, 1}, sparse));
    CHECK(*f.get({2, 0, 1}) == sparse);
  }

  TEST_CASE("a segment with a block or a write is not reused") {
    for (const bool finished : {true, false}) {
      CAPTURE(finished);
      ReuseFixture f;
      const BlockKey stays{2, 0, 1};
      const auto id = f.store->begin({stays, 1, 5, ""});
      const auto finish = [&] { f.store->write(id, f.part("stays", 0), [](Result<Written>) {}); };
      if (finished) finish();
      f.settle();
      f.remove_old();
      for (uint32_t i = 0; i < 4; ++i) REQUIRE(f.put({3, i, 1}, content(10 + i, kPartBytes)));
      CHECK(f.shows_old(1));
      if (!finished) finish();
      f.settle();
      CHECK(*f.get(stays) == "stays");
    }
  }

  TEST_CASE("a segment is not reused while a job still cuts its file") {
    ReuseFixture f;
    f.bus->run_mode = FakeBus::RunMode::queued;
    f.store->remove({{1, 0, 1}, {1, 1, 1}, {1, 2, 1}}, ProofForTests::make(), [](Result<void>) {});
    f.bus->run_job();  // the rows go, and the cut waits in the pool
    f.settle();
    REQUIRE(f.bus->jobs.size() == 1);
    f.bus->run_mode = FakeBus::RunMode::immediate;
    const std::string longer = content(9, 3 * kPartBytes + 500'000);
    REQUIRE(f.put({2, 0, 1}, longer));
    f.bus->run_job();
    const auto read = f.get({2, 0, 1});
    REQUIRE(read);
    CHECK(*read == longer);
  }

  TEST_CASE("a scan of a reused segment finds only its new blocks") {
    // A user's file may contain anything, also the segments of another node.
    ReuseFixture f(content(0, kPartBytes / 2) + header_of_newer_format() +
                   content(9, kPartBytes / 2 - kAlignment));
    f.remove_old();
    REQUIRE(f.put({2, 0, 1}, "new"));
    REQUIRE(f.shows_old(2));
    f.store.reset();
    f.disk.restart();
    f.table = MemTable();
    const auto report = f.start();
    REQUIRE(report);
    CHECK(report->blocks == 1);
    CHECK(report->dropped == 0);
    CHECK(*f.get({2, 0, 1}) == "new");
    CHECK(!f.shows_old(2));
  }

  TEST_CASE("no power loss during a reuse loses the new block or brings an old one back") {
    bool acknowledged = false;
    for (uint64_t step = 0; !acknowledged; ++step) {
      REQUIRE(step < 50);
      for (const uint64_t chance : {uint64_t{0}, uint64_t{1}, UINT64_MAX}) {
        CAPTURE(step);
        CAPTURE(chance);
        ReuseFixture f;
        f.remove_old();
        f.disk.halt_after(step);
        acknowledged = f.put({2, 0, 1}, "new").ok();
        f.crash([chance] { return chance; });
        REQUIRE(f.start());
        CHECK(f.store->stats().blocks == (f.get({2, 0, 1}).ok() ? 1 : 0));
        if (acknowledged) CHECK(f.get({2, 0, 1}).ok());
        CHECK(f.dead_rows() == 0);
        CHECK(f.disk.used_bytes() < kPartBytes);
      }
    }
  }

  TEST_CASE("resting space counts as free, and returns to the file system when its time is over") {
    ReuseFixture f;
    f.wait({});
    const uint64_t used = f.store->stats().used_bytes;
    REQUIRE(f.remove({{1, 2, 1}}));
    f.wait(kReusePeriod - std::chrono::seconds(1));
    CHECK(f.shows_old(1));
    CHECK(f.store->stats().used_bytes == used - extent_bytes(kAlignment, kPartBytes));
    f.wait(std::chrono::seconds(1));
    CHECK(!f.shows_old(1));
    CHECK(f.store->stats().used_bytes == used - extent_bytes(kAlignment, kPartBytes));
    CHECK(f.dead_rows() == 0);
  }

  TEST_CASE("a reused segment loses the removed content that nothing overwrites in time") {
    ReuseFixture f;
    f.remove_old();
    REQUIRE(f.put({2, 0, 1}, "new"));
    f.wait(kReusePeriod - std::chrono::seconds(1));
    CHECK(f.shows_old(2));
    f.wait(std::chrono::seconds(1));
    CHECK(!f.shows_old(2));
    CHECK(*f.get({2, 0, 1}) == "new");
    CHECK(f.put({2, 1, 1}, "next"));
  }

  TEST_CASE("resting space returns at once when the disk fills up") {
    ReuseFixture f;
    f.remove_old();
    f.disk.capacity_bytes = f.disk.used_bytes() + 4 * kReusedBytes;
    f.wait({});
    CHECK(f.disk.list("/data/segments")->empty());
  }

  TEST_CASE("over a limit, the segment with the most live bytes stops resting first") {
    constexpr uint32_t kMost = RestingSpace::kSegmentsMax;
    const Segments segments = segments_up_to(kMost + 1);
    RestingSpace resting(segments);
    const Instant now{};
    for (uint32_t n = 1; n <= kMost; ++n) resting.add({n, 0, 10}, now + kReusePeriod);
    CHECK(resting.take_surplus(now, 10 * kMost).empty());
    uint32_t goes = kMost;
    uint64_t bytes_max = UINT64_MAX;
    SUBCASE("bytes") {
      bytes_max = 10 * kMost - 1;
    }
    SUBCASE("segments") {
      resting.add({++goes, 0, 10}, now + kReusePeriod);
    }
    SUBCASE("ranges") {
      for (size_t i = kMost; i <= RestingSpace::kRangesMax; ++i) {
        REQUIRE(resting.take_surplus(now, bytes_max).empty());
        resting.add({1, 10 * i, 10}, now + kReusePeriod);
      }
    }
    const std::vector<FreeRange> surplus = resting.take_surplus(now, bytes_max);
    REQUIRE(surplus.size() == 1);
    CHECK(surplus[0].segment == goes);
  }
}

}  // namespace dfs::storage
