#include "actors/client/transfers/pack_sender.h"

#include <doctest/doctest.h>

namespace dfs {

TEST_SUITE("client") {
  TEST_CASE("each writer has its own size from which a pack pays") {
    const auto pays = [](const PackRules& rules, const std::vector<PackCandidate>& all) {
      return PackSender(rules).pays(all);
    };
    CHECK(pays(kPacksOfTrees, {{64 << 10, "/a"}, {64 << 10, "/b"}}));
    CHECK_FALSE(pays(kPacksOfTrees, {{64 << 10, "/a"}, {(64 << 10) - 1, "/b"}}));
    CHECK_FALSE(pays(kPacksOfTrees, {PackCandidate{512 << 10, "/a"}}));
    CHECK(pays(kPacksOfJoinedPuts, {{24 << 10, "/a"}, {(24 << 10) + 4, "/b"}}));
    CHECK_FALSE(pays(kPacksOfJoinedPuts, {{24 << 10, "/a"}, {(24 << 10) + 3, "/b"}}));
    CHECK(pays(kPacksOfMounts, {PackCandidate{kSmallWriteBytesMax + 1}}));
    CHECK_FALSE(pays(kPacksOfMounts, {PackCandidate{kSmallWriteBytesMax}}));
  }

  TEST_CASE("a pack mixes no pools, and keeps its limits") {
    using Packs = std::deque<std::vector<size_t>>;
    const std::vector<PackCandidate> mixed = {{600, "/b/1"}, {600, "/a/1"}, {600, "/b/2"}};
    CHECK(PackSender::spread(mixed, false) == Packs(1, {0, 1, 2}));
    CHECK(PackSender::spread(mixed, true) == Packs{{1}, {0, 2}});
    const std::vector<PackCandidate> many(kPackedFilesMax + 1, {600, "/a"});
    CHECK(PackSender::spread(many, false).back().size() == 1);
    const std::vector<PackCandidate> large(9, {kPackBytes / 8, "/a"});
    CHECK(PackSender::spread(large, false).front().size() == 8);

    PackSender::Fill of_mount;
    of_mount.add({.bytes = 600, .top = 7});
    CHECK(of_mount.is_same_pool({.bytes = 600, .top = 7}));
    CHECK_FALSE(of_mount.is_same_pool({.bytes = 600, .top = 8}));
  }

  TEST_CASE("a pool that has taken no pack gets a pause, and the others do not") {
    PackSender sender(kPacksOfMounts);
    const Instant now;
    sender.note_failure("cold", {Code::no_space, "full"}, now);
    CHECK(sender.is_paused("cold", now));
    CHECK_FALSE(sender.is_paused("hot", now));
    CHECK_FALSE(sender.is_paused("cold", now + kPacksOfMounts.pause));
    CHECK(sender.failures().at("cold").why == "full");
    sender.note_success("cold");
    CHECK(sender.failures().empty());
  }
}

}  // namespace dfs
