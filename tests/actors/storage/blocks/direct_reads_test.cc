// Which reads bypass the page cache. A direct read opens its segment for itself.
#include <doctest/doctest.h>

#include "tests/actors/storage/store_fixture.h"

namespace dfs::storage {
namespace {

struct StoreWithLargeBlock : StoreFixture {
  StoreWithLargeBlock() {
    REQUIRE(start().ok());
    REQUIRE(put(key, bytes).ok());
    REQUIRE(get(key, 0, 1).ok());  // the store keeps its buffered file from here on
    disk.fault = [this](sim::SimDisk::Operation operation, const std::string&) {
      if (operation != sim::SimDisk::Operation::open) return Result<void>();
      ++opens;
      return refuses ? Result<void>(Code::io_error, "too many open files") : Result<void>();
    };
  }
  // Checks the bytes of a range, and returns how many reads were direct.
  size_t direct_reads(uint64_t offset, uint64_t length) {
    opens = 0;
    const Result<std::string> got = get(key, offset, length);
    REQUIRE(got.ok());
    CHECK(*got == bytes.substr(offset, length));
    return opens;
  }

  const BlockKey key{1, 0, 0};
  const std::string bytes = content(1, kPartBytes + 700'001);
  size_t opens = 0;
  bool refuses = false;
};

TEST_SUITE("storage") {
  TEST_CASE("the first read of a large part is direct, and the second uses the page cache") {
    StoreWithLargeBlock store;
    CHECK(store.direct_reads(0, store.bytes.size()) == 2);
    CHECK(store.direct_reads(0, store.bytes.size()) == 0);
  }

  TEST_CASE("a read is direct from half a part on, at any offset") {
    StoreWithLargeBlock store;
    CHECK(store.direct_reads(70'001, kPartBytes / 2 - 1) == 0);
    CHECK(store.direct_reads(70'001, kPartBytes / 2) == 1);
  }

  TEST_CASE("a segment that cannot be opened again is read through the page cache") {
    StoreWithLargeBlock store;
    store.refuses = true;
    CHECK(store.direct_reads(0, kPartBytes) == 1);
    CHECK(store.events.empty());
  }

  TEST_CASE("recent parts are forgotten when very many others follow") {
    RecentParts parts;
    CHECK(!parts.note(0, 0));
    CHECK(parts.note(0, 0));
    CHECK(!parts.note(1, 0));
    for (uint64_t part = 1; part < 8u << RecentParts::kSlotBits; ++part) {
      (void)parts.note(2, part * kPartBytes);
    }
    CHECK(!parts.note(0, 0));
  }
}

}  // namespace
}  // namespace dfs::storage
