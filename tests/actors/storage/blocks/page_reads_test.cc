// Small reads inside a chunk: what they read of the disk, and which damage they find.
#include <doctest/doctest.h>

#include "tests/actors/storage/store_fixture.h"

namespace dfs::storage {
namespace {

constexpr uint64_t kWithSumsBehindTail = 4 * kPartBytes + 5000;

struct StoreWithOneBlock : StoreFixture {
  bool reads(uint64_t offset, uint64_t length) {
    const Result<std::string> got = get(key, offset, length);
    if (got) CHECK(*got == bytes.substr(offset, length));
    if (!got) CHECK(got.code() == Code::corrupt);
    return got.ok();
  }
  void flip(uint64_t offset) {
    const auto row = *store->find(key);
    disk.flip(segment(row->segment), row->data_offset() + offset);
  }

  const BlockKey key{1, 0, 0};
  std::string bytes = content(1, 2 * kChunkBytes + 5000);
};

// The block has the tail of an earlier release. One small read has passed the second chunk.
struct StoreWithKnownPages : StoreWithOneBlock {
  StoreWithKnownPages() {
    REQUIRE(start().ok());
    REQUIRE(put(key, bytes).ok());
    const BlockRow row = **store->find(key);
    ChunkTable chunks;
    for (size_t at = 0; at < bytes.size(); at += kChunkBytes)
      chunks.push_back(crc32c(bytes.substr(at, kChunkBytes)));
    std::string tail(tail_bytes(row.length), '\0');
    seal_tail(key, store->check_of(key, row, nullptr)->place, row.length, row.crc32c, chunks,
              reinterpret_cast<uint8_t*>(tail.data()));
    disk.overwrite(segment(row.segment), row.tail_offset(), tail);
    REQUIRE(start().ok());
    REQUIRE(reads(kChunkBytes, kAlignment));
  }
};

struct StoreWithPages : StoreWithOneBlock {
  explicit StoreWithPages(uint64_t size) {
    bytes = content(1, size);
    REQUIRE(start().ok());
    REQUIRE(put(key, bytes).ok());
  }
};

TEST_SUITE("storage") {
  TEST_CASE("a later small read in a chunk reads only its pages, and finds damage in them") {
    StoreWithKnownPages store;
    const uint64_t damaged = kChunkBytes + 5 * kAlignment;
    store.flip(damaged);
    CHECK(store.reads(damaged - kAlignment, kAlignment));
    CHECK(store.reads(damaged + kAlignment + 1, 2 * kAlignment));
    CHECK(store.events.empty());
    CHECK_FALSE(store.reads(damaged + 100, 10));
    CHECK(store.events == std::vector<std::string>{"block-corrupt"});
  }

  TEST_CASE("the first small read in a new block reads only its pages, and finds damage in them") {
    for (const uint64_t size :
         {uint64_t{20'000}, uint64_t{kPartBytes} + 5000, kWithSumsBehindTail}) {
      CAPTURE(size);
      StoreWithPages store(size);
      const uint64_t page = size / kAlignment * kAlignment - 2 * kAlignment;
      store.flip(page - 1);
      CHECK(store.reads(page + 10, size - page - 10));
      CHECK(store.reads(page - 2 * kAlignment, kAlignment));
      CHECK(store.events.empty());
      CHECK_FALSE(store.reads(page - 100, 10));
      CHECK(store.events == std::vector<std::string>{"block-corrupt"});
    }
  }

  TEST_CASE("a read of 4 KiB takes at most 16 KiB from the disk, also the first after a start") {
    for (const uint64_t size : {uint64_t{200'000}, 3 * uint64_t{kPartBytes}, kBlockBytesDefault}) {
      StoreWithPages store(size);
      for (const uint64_t offset : {uint64_t{0}, kChunkBytes - 7, size / 3, size - kAlignment}) {
        CAPTURE(offset);
        REQUIRE(store.start().ok());
        store.disk.pages_read = 0;
        CHECK(store.reads(offset, kAlignment));
        CHECK(store.disk.pages_read <= 4);
      }
      CHECK(store.reads(1, 2 * kChunkBytes));
      CHECK(page_sum_bytes(size) <= size / 500);
    }
  }

  TEST_CASE("a scan finds the page sums behind a tail") {
    StoreWithPages store(kWithSumsBehindTail);
    const BlockRow row = **store.store->find(store.key);
    Batch lost;
    erase_block(lost, store.key);
    erase_mark(lost, row.segment);
    REQUIRE(store.table.write(lost, Durability::synced).ok());
    REQUIRE(store.start()->found == 1);
    CHECK((*store.store->find(store.key))->bytes() == row.bytes());
    store.flip(kAlignment);
    CHECK(store.reads(0, kAlignment));
  }

  TEST_CASE("wrong page sums behind a tail cost no block, and prove no wrong bytes") {
    StoreWithPages store(kWithSumsBehindTail);
    const BlockRow row = **store.store->find(store.key);
    const std::string path = store.segment(row.segment);
    const std::string other = content(2, kAlignment);
    std::string sum;
    append_u32(sum, crc32c(other));
    store.disk.overwrite(path, row.tail_end(), sum);
    SUBCASE("damaged") {
      CHECK(store.reads(0, kAlignment));
    }
    SUBCASE("cut off") {
      REQUIRE((*store.disk.open(path, {}))->truncate(row.tail_end()).ok());
      CHECK(store.start()->lost == 0);
      CHECK(store.reads(0, kAlignment));
    }
    SUBCASE("page and sum are those of a former block") {
      store.disk.overwrite(path, row.data_offset(), other);
      CHECK_FALSE(store.reads(0, kAlignment));
    }
  }

  TEST_CASE("the tail has the checksums of the pages if they fit into it") {
    CHECK(page_sum_bytes(3 << 20) == 0);
    CHECK(page_sum_bytes(4 << 20) == 4096);
    CHECK(page_sum_bytes(kBlockBytesMax) == 128 << 10);
    const ChunkTable table{11, 4096, 1, 2, 3};
    std::vector<uint8_t> tail(tail_bytes(10'000));
    seal_tail({1, 0, 0}, {}, 10'000, 7, table, tail.data());
    CHECK(*open_tail({1, 0, 0}, {}, 10'000, 7, tail.data()) == table);
  }

  TEST_CASE("a read from the page cache needs no job, and a job judges damage") {
    StoreWithKnownPages store;
    store.disk.caches_all = true;
    const size_t jobs = store.bus->jobs_begun;
    CHECK(store.reads(0, 2 * kChunkBytes));
    CHECK(store.reads(kChunkBytes + 5, 100));
    CHECK(store.reads(0, 2 * kChunkBytes + 1));
    CHECK(store.bus->jobs_begun == jobs);
    store.disk.caches_all = false;
    CHECK(store.reads(0, 100));
    CHECK(store.bus->jobs_begun == jobs + 1);
    store.disk.caches_all = true;
    store.flip(7);
    CHECK_FALSE(store.reads(0, 100));
    CHECK(store.events == std::vector<std::string>{"block-corrupt"});
  }

  TEST_CASE("the first small read in a chunk of an earlier release checks all of it") {
    StoreWithKnownPages store;
    store.flip(kChunkBytes - 1);
    CHECK_FALSE(store.reads(0, kAlignment));
  }

  TEST_CASE("small reads get the right bytes at the ends of pages, chunks and blocks") {
    StoreWithKnownPages store;
    for (int round = 0; round < 2; ++round) {
      for (const uint64_t offset : {uint64_t{0}, kAlignment - 1, kChunkBytes - 10, kChunkBytes,
                                    2 * kChunkBytes + 1, 2 * kChunkBytes + 4999}) {
        CHECK(store.reads(offset, 1));
        CHECK(store.reads(offset, kAlignment));
      }
    }
  }

  TEST_CASE("the sums of pages do not outlive their block") {
    StoreWithKnownPages store;
    REQUIRE(store.remove({store.key}).ok());
    store.bytes = content(2, store.bytes.size());
    REQUIRE(store.put(store.key, store.bytes).ok());
    CHECK(store.reads(kChunkBytes, kAlignment));
    CHECK(store.events.empty());
  }

  TEST_CASE("the cache of page sums has a fixed number of slots") {
    PageSumCache cache;
    const Place first{1, 99, 0};
    const Place rival{1, 99, PageSumCache::kSlots * kChunkBytes};
    cache.insert(first, {7});
    CHECK(cache.find(first)->chunk == 7);
    CHECK(cache.find(rival) == nullptr);
    cache.insert(rival, {8});
    CHECK(cache.find(first) == nullptr);
  }
}

}  // namespace
}  // namespace dfs::storage
