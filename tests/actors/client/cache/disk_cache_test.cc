// The cache over a disk that forgets, fills up and stops in the middle.
#include "actors/client/cache/disk_cache.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include "messages/encoding/crc32c.h"
#include "tests/actors/client/pattern.h"
#include "tests/histories.h"
#include "tests/noise.h"
#include "tests/sim/sim_disk.h"

namespace dfs {
namespace {

using sim::SimDisk;

CacheKey key_of(ObjectId object, uint64_t bytes) {
  return {"c1", object, bytes, static_cast<uint32_t>(object) * 17};
}

// What a part of an object holds.
std::string object_bytes(ObjectId object, uint32_t part, size_t size) {
  return noise(object * 1000 + part, size);
}

struct Kept {
  std::shared_ptr<SimDisk> disk = std::make_shared<SimDisk>();
  DiskCache cache{disk, "/home/cache", 16 * kMiB};

  // All of it, as far as the disk allows.
  Result<void> fill(ObjectId object, uint64_t bytes, const std::string& pinned = {}) {
    return fill(cache, object, bytes, pinned);
  }
  static Result<void> fill(DiskCache& into, ObjectId object, uint64_t bytes,
                           const std::string& pinned = {}) {
    const auto parts = static_cast<uint32_t>((bytes + kMiB - 1) / kMiB);
    auto admitted = into.admit(key_of(object, bytes), 0, parts, pinned);
    if (!admitted) return admitted.error();
    for (uint32_t part = 0; part < parts; ++part) {
      const std::string own = object_bytes(object, part, (*admitted)->bytes_of(part));
      DFS_CHECK((*admitted)->keep(part, own, crc32c(own)));
    }
    return {};
  }

  // Parts that are there and good. One that is there, matches its checksum and is wrong all the
  // same must never be.
  static size_t good_parts(const DiskCache& from, ObjectId object, uint64_t bytes) {
    const auto found = from.find(key_of(object, bytes));
    if (found == nullptr) return 0;
    size_t good = 0;
    for (uint32_t part = 0; part < (bytes + kMiB - 1) / kMiB; ++part) {
      if (!found->has(part)) continue;
      std::string read(found->bytes_of(part), '\0');
      if (!found->read(part, reinterpret_cast<uint8_t*>(read.data()))) continue;
      if (crc32c(read) != found->crc_of(part)) continue;
      CHECK(read == object_bytes(object, part, read.size()));
      ++good;
    }
    return good;
  }
  size_t good_parts(ObjectId object, uint64_t bytes) const {
    return good_parts(cache, object, bytes);
  }
  uint64_t used() const { return cache.status()->bytes; }
};

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("the cache gives back what it was given, part by part") {
    Kept kept;
    CHECK(kept.cache.find(key_of(1, 3 * kMiB + 5)) == nullptr);
    CHECK(kept.cache.status()->objects == 0);
    auto object = kept.cache.admit(key_of(1, 3 * kMiB + 5), 2, 2);
    REQUIRE_MESSAGE(object.ok(), object.error().text);
    const std::string last = object_bytes(1, 3, 5);
    REQUIRE((*object)->keep(3, last, crc32c(last)).ok());
    const auto found = kept.cache.find(key_of(1, 3 * kMiB + 5));
    REQUIRE(found != nullptr);
    CHECK_FALSE(found->has(0));
    CHECK_FALSE(found->has(2));  // it has space, and no content
    CHECK(found->has(3));
    CHECK_FALSE(found->has(4));
    CHECK(kept.good_parts(1, 3 * kMiB + 5) == 1);
    // The same number with other content, or in another cluster, is another object.
    CHECK(kept.cache.find(key_of(1, 3 * kMiB + 6)) == nullptr);
    CacheKey elsewhere = key_of(1, 3 * kMiB + 5);
    elsewhere.cluster = "c2";
    CHECK(kept.cache.find(elsewhere) == nullptr);
    CHECK(CacheKey{"../../etc/passwd", 1, 2, 3}.name().find('/') == std::string::npos);
  }

  TEST_CASE("the cache keeps within its limit and lets go of what came first") {
    Kept kept;
    for (ObjectId object = 1; object <= 40; ++object) {
      const auto filled = kept.fill(object, 2 * kMiB);
      REQUIRE_MESSAGE(filled.ok(), filled.error().text);
      CHECK(kept.used() <= 16 * kMiB);
      CHECK(kept.good_parts(object, 2 * kMiB) == 2);
    }
    CHECK(kept.good_parts(1, 2 * kMiB) == 0);
    CHECK(kept.good_parts(39, 2 * kMiB) == 2);
    CHECK(kept.used() > 8 * kMiB);
    CHECK(kept.fill(100, 4 * kMiB + 1).code() == Code::too_large);
  }

  TEST_CASE("what was used stays when much is read once") {
    Kept kept;
    for (ObjectId object = 1; object <= 3; ++object) {
      REQUIRE(kept.fill(object, 2 * kMiB).ok());
      kept.cache.find(key_of(object, 2 * kMiB))->note_use(2 * kMiB);
    }
    for (ObjectId object = 10; object < 60; ++object) REQUIRE(kept.fill(object, kMiB).ok());
    for (ObjectId object = 1; object <= 3; ++object) {
      CHECK(kept.good_parts(object, 2 * kMiB) == 2);
    }
    CHECK(kept.cache.status()->served_bytes == 6 * kMiB);
  }

  TEST_CASE("what went unused and is read again soon is taken for more than a passer-by") {
    Kept kept;
    REQUIRE(kept.fill(1, 2 * kMiB).ok());
    for (ObjectId object = 10; kept.good_parts(1, 2 * kMiB) > 0; ++object) {
      REQUIRE(kept.fill(object, kMiB).ok());
    }
    REQUIRE(kept.fill(1, 2 * kMiB).ok());
    for (ObjectId object = 100; object < 150; ++object) REQUIRE(kept.fill(object, kMiB).ok());
    CHECK(kept.good_parts(1, 2 * kMiB) == 2);
  }

  TEST_CASE("small files count for more than they have, so that there cannot be too many") {
    Kept kept;
    for (ObjectId object = 1; object <= 400; ++object) REQUIRE(kept.fill(object, 5000).ok());
    CHECK(kept.cache.status()->objects <= 16 * kMiB / kCachedBytesMin);
    CHECK(kept.good_parts(400, 5000) == 1);
  }

  TEST_CASE("pinned files stay until they are let go of, or have other content") {
    Kept kept;
    REQUIRE(kept.fill(1, 6 * kMiB, "/film").ok());  // more than others may have
    for (ObjectId object = 10; object < 40; ++object) REQUIRE(kept.fill(object, kMiB).ok());
    CHECK(kept.good_parts(1, 6 * kMiB) == 6);
    auto status = kept.cache.status();
    REQUIRE(status->pins.size() == 1);
    CHECK(status->pins[0].path == "/film");
    CHECK(status->pins[0].bytes == 6 * kMiB);
    CHECK(status->pins[0].kept_bytes == 6 * kMiB);
    // No room for both, and the old one is not given up before the new one is there.
    CHECK(kept.fill(2, 12 * kMiB, "/film").code() == Code::no_space);
    CHECK(kept.good_parts(1, 6 * kMiB) == 6);
    REQUIRE(kept.fill(3, 5 * kMiB, "/film").ok());
    REQUIRE(kept.cache.status()->pins.size() == 1);
    for (ObjectId object = 50; object < 80; ++object) REQUIRE(kept.fill(object, kMiB).ok());
    CHECK(kept.good_parts(1, 6 * kMiB) == 0);
    CHECK(kept.good_parts(3, 5 * kMiB) == 5);
    CHECK(*kept.cache.unpin("/film"));
    CHECK_FALSE(*kept.cache.unpin("/film"));
    for (ObjectId object = 100; object < 130; ++object) REQUIRE(kept.fill(object, kMiB).ok());
    CHECK(kept.good_parts(3, 5 * kMiB) == 0);
  }

  TEST_CASE("a process that is killed at any moment leaves no wrong byte and no lost room") {
    for (uint64_t changes = 0;; ++changes) {
      CAPTURE(changes);
      Kept kept;
      for (ObjectId object = 1; object <= 7; ++object) REQUIRE(kept.fill(object, 2 * kMiB).ok());
      kept.disk->halt_after(changes);
      const bool whole = kept.fill(50, 3 * kMiB, "/pinned").ok() && !kept.disk->halted();
      kept.disk->restart();
      DiskCache next(kept.disk, "/home/cache", 16 * kMiB);
      CHECK(Kept::good_parts(next, 50, 3 * kMiB) <= 3);
      for (ObjectId object = 1; object <= 7; ++object) {
        const size_t good = Kept::good_parts(next, object, 2 * kMiB);
        CHECK((good == 0 || good == 2));
      }
      // It goes on, and within the limit.
      REQUIRE(Kept::fill(next, 50, 3 * kMiB).ok());
      CHECK(Kept::good_parts(next, 50, 3 * kMiB) == 3);
      for (ObjectId object = 60; object < 80; ++object) {
        REQUIRE(Kept::fill(next, object, kMiB).ok());
        CHECK(next.status()->bytes <= 16 * kMiB);
      }
      CHECK(kept.disk->used_bytes() <= 17 * kMiB);
      if (whole) break;
      REQUIRE(changes < 200);
    }
  }

  TEST_CASE("after a power cut what was torn is not there") {
    std::mt19937_64 random(7);
    size_t good = 0;
    size_t lost = 0;
    for (uint64_t cut = 0; cut < histories(120); ++cut) {
      CAPTURE(cut);
      Kept kept;
      for (ObjectId object = 1; object <= 4; ++object) REQUIRE(kept.fill(object, 2 * kMiB).ok());
      kept.disk->crash([&] { return random(); });
      DiskCache next(kept.disk, "/home/cache", 16 * kMiB);
      for (ObjectId object = 1; object <= 4; ++object) {
        const size_t parts = Kept::good_parts(next, object, 2 * kMiB);
        good += parts;
        lost += 2 - parts;
        REQUIRE(Kept::fill(next, object, 2 * kMiB).ok());
        CHECK(Kept::good_parts(next, object, 2 * kMiB) == 2);
      }
    }
    CHECK(lost > 0);
    CHECK(good > 0);
  }

  TEST_CASE("two processes share one cache") {
    Kept kept;
    DiskCache other(kept.disk, "/home/cache", 16 * kMiB);
    REQUIRE(kept.fill(1, 2 * kMiB).ok());
    CHECK(Kept::good_parts(other, 1, 2 * kMiB) == 2);
    // Both keep the same file at once, each some of it.
    auto mine = kept.cache.admit(key_of(2, 2 * kMiB), 0, 2);
    auto theirs = other.admit(key_of(2, 2 * kMiB), 0, 2);
    REQUIRE((mine.ok() && theirs.ok()));
    const std::string first = object_bytes(2, 0, kMiB);
    const std::string second = object_bytes(2, 1, kMiB);
    REQUIRE((*mine)->keep(0, first, crc32c(first)).ok());
    REQUIRE((*theirs)->keep(1, second, crc32c(second)).ok());
    CHECK(kept.good_parts(2, 2 * kMiB) == 2);
    // One lets go of what the other is about to read or keep.
    REQUIRE(other.clear().ok());
    CHECK((*mine)->keep(1, second, crc32c(second)).ok());
    CHECK(kept.good_parts(2, 2 * kMiB) == 0);
    const auto room = kept.disk->lock("/home/cache/lock");
    REQUIRE(room.ok());
    CHECK(kept.fill(3, kMiB).code() == Code::busy);
    CHECK(kept.cache.clear().code() == Code::busy);
  }

  TEST_CASE("the disk keeps some room for others") {
    Kept kept;
    kept.disk->capacity_bytes = 10 * kMiB;
    for (ObjectId object = 1; object <= 20; ++object) {
      const auto filled = kept.fill(object, kMiB);
      REQUIRE_MESSAGE(filled.ok(), filled.error().text);
    }
    CHECK(kept.disk->used_bytes() <= 10 * kMiB * 19 / 20);
    CHECK(kept.good_parts(20, kMiB) == 1);
  }

  TEST_CASE("files of others in the cache's directory are left alone") {
    Kept kept;
    REQUIRE(kept.disk->make_directories("/home/cache").ok());
    for (const char* name : {"notes.txt", "lib.1.2.3", "a.b"}) {
      const auto file = kept.disk->open(std::string("/home/cache/") + name, {.create = true});
      REQUIRE((file.ok() && (*file)->write_at(0, "mine", 4).ok()));
    }
    for (ObjectId object = 1; object <= 20; ++object) REQUIRE(kept.fill(object, kMiB).ok());
    REQUIRE(kept.cache.clear().ok());
    CHECK(kept.cache.status()->objects == 0);
    for (const char* name : {"notes.txt", "lib.1.2.3", "a.b"}) {
      CHECK(kept.disk->holds(std::string("/home/cache/") + name));
    }
  }
}

}  // namespace dfs
