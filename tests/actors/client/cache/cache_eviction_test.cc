#include "actors/client/cache/cache_eviction.h"

#include <doctest/doctest.h>

#include <algorithm>

namespace dfs {
namespace {

using Names = std::vector<std::string>;

CacheEntry entry(const std::string& name, uint64_t order, uint64_t uses = 0, bool in_main = false) {
  CacheEntry made;
  made.name = name;
  made.bytes = 10;
  made.order = order;
  made.uses = uses;
  made.in_main = in_main;
  return made;
}

Names names_of(const std::vector<CacheEntry>& entries) {
  Names names;
  for (const CacheEntry& one : entries) names.push_back(one.name);
  return names;
}

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("what came first and was not used again leaves the cache first") {
    uint64_t order = 10;
    const Eviction eviction = evict({entry("c", 3), entry("a", 1), entry("b", 2)}, 10, &order);
    CHECK(names_of(eviction.removed) == Names{"a", "b"});
    CHECK(eviction.moved.empty());
    CHECK(order == 10);
  }

  TEST_CASE("with room for all, nothing leaves the cache") {
    uint64_t order = 10;
    const Eviction eviction = evict({entry("a", 1), entry("b", 2, 1)}, 20, &order);
    CHECK(eviction.removed.empty());
    CHECK(eviction.moved.empty());
  }

  TEST_CASE("what was used while it was new moves to the main queue, and begins anew there") {
    uint64_t order = 10;
    const Eviction eviction = evict({entry("a", 1, 2), entry("b", 2), entry("c", 3)}, 20, &order);
    CHECK(names_of(eviction.removed) == Names{"b"});
    REQUIRE(names_of(eviction.moved) == Names{"a"});
    CHECK(eviction.moved[0].in_main);
    CHECK(eviction.moved[0].uses == 0);
    CHECK(eviction.moved[0].order == 10);
  }

  TEST_CASE("reading much once does not drive out what is read often") {
    std::vector<CacheEntry> entries;
    for (uint64_t i = 0; i < 8; ++i) {
      entries.push_back(entry("often " + std::to_string(i), i, 1, true));
    }
    for (uint64_t i = 0; i < 100; ++i) entries.push_back(entry("once " + std::to_string(i), 8 + i));
    uint64_t order = 1000;
    const Eviction eviction = evict(std::move(entries), 90, &order);
    CHECK(eviction.removed.size() == 99);
    for (const CacheEntry& removed : eviction.removed) CHECK(removed.name.starts_with("once"));
  }

  TEST_CASE("what was used often stays for as many rounds, and no longer") {
    uint64_t order = 10;
    std::vector<CacheEntry> entries = {entry("a", 1, 1000, true), entry("b", 2, 0, true)};
    Eviction eviction = evict(entries, 10, &order);
    CHECK(names_of(eviction.removed) == Names{"b"});
    eviction = evict(entries, 0, &order);
    CHECK(names_of(eviction.removed) == Names{"b", "a"});
    CHECK(order <= 15);
  }

  TEST_CASE("what is pinned stays, whatever is asked for") {
    std::vector<CacheEntry> entries = {entry("a", 1), entry("b", 2)};
    entries[0].pinned = true;
    uint64_t order = 10;
    const Eviction eviction = evict(std::move(entries), 0, &order);
    CHECK(names_of(eviction.removed) == Names{"b"});
  }
}

}  // namespace dfs
