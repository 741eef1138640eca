// Members of packs that have frames.
#include <doctest/doctest.h>

#include "messages/packs/pack_format.h"
#include "tests/noise.h"

namespace dfs {
namespace {

struct MixedPack {
  explicit MixedPack(PackFormat format) : pack(seal_pack(key, items, format)) {
    const Result<std::vector<PlacedEntry>> table = open_table(key, pack.bytes);
    REQUIRE(table.ok());
    for (const auto& [offset, entry] : *table)
      members.push_back(member_at(key, offset, entry.length, entry.frames));
  }
  Result<std::string> read(size_t member, FileRange wanted) const {
    const FileRange range = stored_range(members.at(member), wanted);
    return open_member(members[member], wanted, pack.bytes.substr(range.offset, range.length));
  }

  const std::string key = std::string(kKeyBytes, 'k');
  const std::vector<PackItem> items = {
      {{}, std::string(5000, 'a')},
      {{}, noise(1, kFrameBytes)},
      {{}, noise(2, kMemberBytesMax)},
      {{}, noise(3, 100'000) + std::string(100'000, 'b') + noise(4, 70'000)}};
  SealedPack pack;
  std::vector<PackMember> members;
};

TEST_SUITE("messages") {
  TEST_CASE("framed packs: only members that gain get frames") {
    CHECK(MixedPack(PackFormat::plain).pack.bytes.starts_with("ZPK1"));
    CHECK(MixedPack(PackFormat::framed).pack.framed.size() == 2);
    const MixedPack mixed(PackFormat::compressed);
    CHECK(mixed.pack.bytes.starts_with("ZPK2"));
    CHECK(mixed.members[0].stored().length < 100);
    CHECK(mixed.members[1].frames.empty());
    CHECK(mixed.members[2].stored().length < kMemberBytesMax * 101 / 100);
    CHECK(mixed.members[3].stored().end() == mixed.pack.bytes.size());
  }

  TEST_CASE("framed packs: a read of 4 KiB gives its bytes, and needs at most 80 KiB") {
    for (const PackFormat format : {PackFormat::framed, PackFormat::compressed}) {
      const MixedPack mixed(format);
      for (size_t i = 0; i < mixed.items.size(); ++i) {
        const std::string& content = mixed.items[i].bytes;
        CHECK(*mixed.read(i, {0, content.size()}) == content);
        for (uint64_t offset = 0; offset < content.size(); offset += 4088) {
          const std::string wanted = content.substr(offset, 4096);
          CHECK(*mixed.read(i, {offset, wanted.size()}) == wanted);
          CHECK(stored_range(mixed.members[i], {offset, wanted.size()}).length <= 80 << 10);
        }
      }
    }
  }

  TEST_CASE("framed packs: damage gives no bytes") {
    MixedPack mixed(PackFormat::compressed);
    PackMember& member = mixed.members[3];
    SUBCASE("a byte") {
      mixed.pack.bytes[member.offset + 70'000] ^= 1;
    }
    SUBCASE("the key of another member") {
      member.key = mixed.members[2].key;
    }
    SUBCASE("the order of the frames") {
      std::swap(member.frames[1], member.frames[2]);
    }
    SUBCASE("a reader without frames") {
      member.frames.clear();
    }
    CHECK(mixed.read(3, {0, member.length}).code() == Code::corrupt);
  }

  TEST_CASE("framed packs: the frames must cover their member") {
    CHECK(are_frames_of(kFrameBytes + 1, {kFrameBytes, 1}));
    CHECK_FALSE(are_frames_of(kFrameBytes + 1, {kFrameBytes}));
    CHECK_FALSE(are_frames_of(kFrameBytes + 1, {1, 2}));
    CHECK_FALSE(are_frames_of(kMemberBytesMax + 1, MemberFrames(17, 1)));
  }
}

}  // namespace
}  // namespace dfs
