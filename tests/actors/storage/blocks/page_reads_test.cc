// Small reads inside a chunk: what they read of the disk, and which damage they find.
#include <doctest/doctest.h>

#include "tests/actors/storage/store_fixture.h"

namespace dfs::storage {
namespace {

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

// One small read has passed the second chunk.
struct StoreWithKnownPages : StoreWithOneBlock {
  StoreWithKnownPages() {
    REQUIRE(start().ok());
    REQUIRE(put(key, bytes).ok());
    REQUIRE(reads(kChunkBytes, kAlignment));
  }
};

struct StoreWithPack : StoreWithOneBlock {
  explicit StoreWithPack(uint64_t size) {
    bytes = content(1, size);
    hint.file_offset = FileHint::kPack;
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

  TEST_CASE("the first read of a member of a pack reads only its pages, and finds damage in them") {
    for (const uint64_t size : {uint64_t{20'000}, uint64_t{kPartBytes} + 5000}) {
      CAPTURE(size);
      StoreWithPack store(size);
      const uint64_t page = size / kAlignment * kAlignment - 2 * kAlignment;
      store.flip(page - 1);
      CHECK(store.reads(page + 10, size - page - 10));
      CHECK(store.reads(page - 2 * kAlignment, kAlignment));
      CHECK(store.events.empty());
      CHECK_FALSE(store.reads(page - 100, 10));
      CHECK(store.events == std::vector<std::string>{"block-corrupt"});
    }
  }

  TEST_CASE("the tail of a pack has the smallest pages whose checksums fit into it") {
    CHECK(page_bytes_for(kAlignment) == 0);
    CHECK(page_bytes_for(3 << 20) == 4096);
    CHECK(page_bytes_for(5 << 20) == 8192);
    CHECK(page_bytes_for(8 << 20) == 16'384);
    CHECK(page_bytes_for(kBlockBytesMax) == 0);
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

  TEST_CASE("the first small read in a chunk checks all of it") {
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
