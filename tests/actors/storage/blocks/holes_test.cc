// Zeros in blocks take no space on the disk, and read as zeros.
#include <doctest/doctest.h>

#include <random>

#include "tests/actors/storage/store_fixture.h"

using namespace dfs;
using namespace dfs::storage;

namespace {

constexpr BlockKey kHoleKey{7, 0, 1};

void blank(std::string& bytes, size_t offset, size_t size) {
  std::fill_n(bytes.begin() + static_cast<ptrdiff_t>(offset), size, '\0');
}

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("parts and chunks of zeros take no space") {
    StoreFixture f({.directory = "/data", .segment_bytes = 32 << 20});
    REQUIRE(f.start());
    REQUIRE(f.put({1, 0, 1}, "x"));  // makes the segment
    const uint64_t before = f.disk.used_bytes();
    std::string bytes = content(1, 8 * kPartBytes);
    blank(bytes, kPartBytes, 4 * kPartBytes);
    blank(bytes, 6 * kPartBytes + 3 * storage::kChunkBytes, 5 * storage::kChunkBytes);
    blank(bytes, 7 * kPartBytes + 100, 2 * storage::kChunkBytes);  // one whole chunk
    REQUIRE(f.put(kHoleKey, bytes));
    CHECK(f.disk.used_bytes() == before - 4 * kPartBytes - 6 * storage::kChunkBytes);
    CHECK(*f.get(kHoleKey) == bytes);
    f.disk.restart();
    REQUIRE(f.start());
    CHECK(*f.get(kHoleKey) == bytes);
    // What df says is what the disk says.
    const BlockStoreStats stats = f.store->stats();
    CHECK(stats.used_bytes == f.disk.used_bytes());
  }

  TEST_CASE("a block of a single part, of zeros or with some, takes no space for them") {
    StoreFixture f({.directory = "/data", .segment_bytes = 32 << 20});
    REQUIRE(f.start());
    REQUIRE(f.put({1, 0, 1}, "x"));
    uint64_t before = f.disk.used_bytes();
    REQUIRE(f.put(kHoleKey, std::string(kPartBytes - 5, '\0')));
    CHECK(f.disk.used_bytes() == before - kPartBytes);
    before = f.disk.used_bytes();
    std::string bytes = content(2, kPartBytes);
    blank(bytes, kPartBytes - storage::kChunkBytes, storage::kChunkBytes);
    REQUIRE(f.put({7, 1, 1}, bytes));
    CHECK(f.disk.used_bytes() == before - storage::kChunkBytes);
    CHECK(*f.get(kHoleKey) == std::string(kPartBytes - 5, '\0'));
    CHECK(*f.get({7, 1, 1}) == bytes);
  }

  TEST_CASE("zeros hide what a block that was given up has left in their place") {
    StoreFixture f({.directory = "/data", .segment_bytes = 32 << 20});
    REQUIRE(f.start());
    const std::string old = content(3, 3 * kPartBytes);
    const auto id = f.store->begin({kHoleKey, 1, old.size(), ""});
    for (const uint64_t offset : {0ul, kPartBytes}) {
      f.store->write(id, f.part(old, offset), [](Result<Written>) {});
    }
    f.settle();
    f.store->abandon(id);
    f.settle();
    const std::string zeros(3 * kPartBytes, '\0');
    REQUIRE(f.put(kHoleKey, zeros));
    CHECK(*f.get(kHoleKey) == zeros);
    std::mt19937_64 random(1);
    f.crash([&] { return random(); });
    REQUIRE(f.start());
    CHECK(*f.get(kHoleKey) == zeros);
  }
}
