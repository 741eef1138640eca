#include "actors/gateway/common/hot_objects.h"

#include <doctest/doctest.h>

namespace dfs::gateway {
namespace {

constexpr uint64_t kHotSize = 1000;
constexpr uint64_t kHotWeight = kHotSize + HotObjects::kBesideContent;

// A download that misses. Returns whether the object is kept now.
bool fetch_into(HotObjects& hot, const std::string& name) {
  const HotObjects::Buffer buffer = hot.admit(name, kHotSize);
  if (buffer == nullptr) return false;
  buffer->assign(kHotSize, name.front());
  hot.keep(name, buffer);
  return true;
}

bool heat(HotObjects& hot, const std::string& name) {
  return !fetch_into(hot, name) && fetch_into(hot, name);
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("hot objects: the second read keeps one, and the longest unused goes") {
    HotObjects hot(2 * kHotWeight);
    REQUIRE(heat(hot, "a"));
    REQUIRE(heat(hot, "b"));
    CHECK(hot.find("a").view() == std::string(kHotSize, 'a'));
    REQUIRE(heat(hot, "c"));
    CHECK(hot.find("b").empty());
    CHECK_FALSE(hot.find("a").empty());
    CHECK(hot.bytes() == 2 * kHotWeight);
  }

  TEST_CASE("hot objects: a user who fills the memory leaves room for the object of another") {
    HotObjects hot(4 * kHotWeight);
    for (int i = 0; i < 100; ++i) REQUIRE(heat(hot, "ada" + std::to_string(i)));
    REQUIRE(hot.bytes() == 4 * kHotWeight);
    CHECK(heat(hot, "bob"));
    CHECK(hot.find("bob").view() == std::string(kHotSize, 'b'));
  }

  TEST_CASE("hot objects: repeated scans of many files displace nothing") {
    HotObjects hot(2 * kHotWeight);
    REQUIRE(heat(hot, "a"));
    for (const char* name : {"x", "y", "z", "x", "y", "z"}) CHECK_FALSE(fetch_into(hot, name));
    CHECK_FALSE(hot.find("a").empty());
  }

  TEST_CASE("hot objects: what slow readers still hold counts towards the limit") {
    HotObjects hot(kHotWeight);
    REQUIRE(heat(hot, "a"));
    Payload sending = hot.find("a");
    CHECK_FALSE(heat(hot, "b"));
    CHECK(sending.view() == std::string(kHotSize, 'a'));
    CHECK(hot.bytes() == kHotWeight);
    sending = Payload();
    CHECK(hot.bytes() == 0);
    CHECK(heat(hot, "b"));
  }

  TEST_CASE("hot objects: other content has another name, and some content has none") {
    const HotObjects hot(64 << 20);
    const InodeInfo file{.ino = 5, .size = HotObjects::kObjectBytesMax, .version = 1};
    const auto name_with = [&](auto change) {
      InodeInfo changed = file;
      change(changed);
      return hot.name_of(changed);
    };
    const std::string name = hot.name_of(file);
    REQUIRE_FALSE(name.empty());
    CHECK(name_with([](InodeInfo& info) { ++info.ino; }) != name);
    CHECK(name_with([](InodeInfo& info) { ++info.version; }) != name);
    CHECK(name_with([](InodeInfo& info) { ++info.changed_ms; }) != name);
    CHECK(name_with([](InodeInfo& info) { ++info.size; }).empty());
    CHECK(name_with([](InodeInfo& info) { info.unfinished = true; }).empty());
    CHECK(HotObjects(0).name_of(file).empty());
  }
}

}  // namespace dfs::gateway
