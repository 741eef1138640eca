// What a restore makes of content that has moved since its state.
#include <doctest/doctest.h>

#include "actors/client/assembly.h"
#include "actors/client/recovery/pool_names.h"
#include "messages/packs/descent_proof.h"

namespace dfs {
namespace {

constexpr uint64_t kStored = 5000;
constexpr uint32_t kStoredCrc = 77;
constexpr ErasureCode kTwoAndOne{2, 1};

// The table has the groups 0 and 1 in the default pool, and 2 in "other". Objects have one block.
struct SinceBackup {
  SinceBackup() {
    map.pools = {{.name = "default", .groups = 2}, {.name = "other", .groups = 1, .id = 1}};
    for (const GroupId group : {0, 1, 2}) map.groups.push_back({group, 1, {1, 2}, true, group / 2});
    assembly.add(map);
  }

  void copies(ObjectId object, GroupId group, std::vector<NodeId> nodes = {1, 2},
              uint32_t crc = kStoredCrc) {
    for (const NodeId node : nodes) assembly.add(node, BlockView{group, object, 0, kStored, crc});
    headers[{object, group}] = {object, 0, group, true, "/file", {kStored, kBlockBytesMin}};
  }
  void shards(ObjectId object, GroupId band) {
    for (const uint32_t slot : {0, 1, 2}) {
      assembly.add(slot + 1, BlockView{band + slot, object, 0, kStored / 2, slot});
      headers[{object, band + slot}] = {
          object,      0,
          band + slot, true,
          "/file",     {kStored, kBlockBytesMin},
          0,           {kTwoAndOne, slot, kStored, kStoredCrc, {0, 1, 2}}};
    }
  }
  void row(ObjectId object, GroupId group) {
    assembly.add(ObjectFacts{object, kStored, kStoredCrc, {object, kBlockBytesMin, {group}, {}}});
  }
  // With one member for each element of `members`.
  void pack(ObjectId object, std::vector<NodeId> nodes, std::vector<ObjectFacts> members) {
    copies(object, 0, std::move(nodes));
    HintView& header = headers[{object, 0}];
    header.path.clear();
    header.file.file_offset = FileHint::kPack;
    header.file.sealed_path.bytes.assign(kKeyBytes, 'k');
    std::vector<PlacedEntry> table;
    for (uint64_t i = 0; i < members.size(); ++i) {
      table.push_back({100 + 1000 * i, {900, "/small" + std::to_string(i)}});
    }
    assembly.add(object, std::move(table), std::move(members));
  }

  Assembled assemble() {
    for (auto wanted = assembly.hints_wanted(); !wanted.empty(); wanted = assembly.hints_wanted()) {
      for (const auto& [node, blocks] : wanted) {
        for (const BlockName& name : blocks)
          assembly.add(node, headers.at({name.object, name.group}));
      }
    }
    assembly.drop_odd_copies();
    Assembled assembled = assembly.assemble();
    choose_pools_of_restore(assembled, map);
    return assembled;
  }

  ClusterMap map;
  Assembly assembly;
  std::map<std::pair<ObjectId, GroupId>, HintView> headers;
};

ObjectFacts member_in(ObjectId pack, ObjectId member) {
  return {.object = member, .size = 900, .pack = pack};
}

TEST_SUITE("client") {
  TEST_CASE("a restore follows an object to the pool that has most copies of it") {
    SinceBackup since;
    since.copies(7, 0, {1});
    since.copies(7, 2);
    since.row(7, 0);
    const Assembled found = since.assemble();
    REQUIRE(found.moved.size() == 1);
    CHECK(found.moved[0].layout.at(0).groups == std::vector<GroupId>{2});
    CHECK(found.moved[0].leftovers == std::vector<GroupId>{0});
    CHECK(found.files.empty());
  }

  TEST_CASE("a restore keeps the layout of an object whose move has not ended") {
    SinceBackup since;
    since.copies(7, 0);
    since.copies(7, 2, {1});
    since.row(7, 0);
    const Assembled found = since.assemble();
    REQUIRE(found.moved.size() == 1);
    CHECK(found.moved[0].layout.empty());
    CHECK(found.moved[0].leftovers == std::vector<GroupId>{2});
  }

  TEST_CASE("a restore takes no blocks with another checksum, and condemns none then") {
    SinceBackup since;
    since.copies(7, 2, {1, 2}, kStoredCrc + 1);
    since.row(7, 0);
    const Assembled found = since.assemble();
    CHECK(found.moved.empty());
    CHECK(found.files.empty());
  }

  TEST_CASE(
      "a restore takes only a whole successor with its own proof, for an object that is gone") {
    for (const std::string flaw : {"", "copied proof", "missing block", "still there"}) {
      CAPTURE(flaw);
      SinceBackup since;
      since.copies(9, 2);
      FileHint& hint = since.headers[{9, 2}].file;
      hint.descent = {7, 7, proof_of_descent(123, flaw == "copied proof" ? 8 : 9)};
      if (flaw == "missing block") hint.size += kBlockBytesMin;
      if (flaw == "still there") since.copies(7, 0, {1});
      since.assembly.add_ancestor(
          {7, kStored, kStoredCrc, {7, kBlockBytesMin, {0}, {}}, {}, 0, 123});
      const Assembled found = since.assemble();
      CHECK(found.successors.size() == (flaw.empty() ? 1 : 0));
      CHECK(found.files.size() == (flaw.empty() ? 0 : 1));
    }
  }

  TEST_CASE("a compressed object without a path and without its end keeps its seal and its size") {
    SinceBackup since;
    since.copies(9, 2);
    HintView& hint = since.headers[{9, 2}];
    hint.path.clear();
    hint.file.size = 2 * kBlockBytesMin;
    hint.file.seal.compression = {Compression::kZstd, 5 * kBlockBytesMin, hint.file.size};
    const FoundFile found = since.assemble().files.at(0).found;
    CHECK(found.seal == hint.file.seal);
    CHECK(ImportFiles{{found}}.invalid() == nullptr);
  }

  TEST_CASE("a restore gives unknown groups the pools that the nodes remember") {
    SinceBackup since;
    since.shards(7, 10);
    since.row(7, 0);
    since.copies(8, 3);
    since.copies(9, 20);
    since.assembly.add(PoolHint{{"cold", 2, 1, 1, 2, false, kTwoAndOne, "hdd"}, {10}});
    since.assembly.add(PoolHint{{.name = "other", .groups = 2, .id = 1}, {3}});
    const Assembled found = since.assemble();
    CHECK(found.moved.at(0).layout.at(0).code == kTwoAndOne);
    CHECK(found.files.size() == 2);
    std::vector<std::string> pools;
    for (const FoundGroup& group : found.groups) pools.push_back(group.pool.name);
    CHECK(pools == std::vector<std::string>{"other", "found-cold", "found-cold", "found-cold",
                                            "found-copies"});
    CHECK(found.groups[3].pool.disk_class == "hdd");
  }

  TEST_CASE("a restore names shards whose groups have copies now, and takes all else") {
    SinceBackup since;
    since.shards(7, 0);
    since.copies(8, 1);
    since.copies(ObjectId{1} << 60, 1);
    const Assembled found = since.assemble();
    REQUIRE(found.odd.size() == 2);
    CHECK(found.odd[0].object == 7);
    CHECK(found.highest == 8);
    REQUIRE(found.files.size() == 1);
    CHECK(found.files[0].found.layout.object == 8);
    REQUIRE(found.groups.size() == 1);
    CHECK_FALSE(found.groups[0].code.is_set());
  }

  TEST_CASE("of two shapes of one group, a rebuild takes the newer") {
    for (const Epoch of_band : {5, 9}) {
      GroupShapes shapes;
      shapes.claim(8, kTwoAndOne, of_band);
      shapes.claim(9, {}, 7);
      CHECK(shapes.of(9)->code.is_set() == (of_band == 9));
      CHECK(shapes.of(8).has_value() == (of_band == 9));
    }
  }

  TEST_CASE("a member whose pack is gone moves to the best pack that has it") {
    SinceBackup since;
    since.copies(5, 0);
    since.assembly.has_file(5);
    since.pack(20, {1, 2}, {member_in(4, 100), member_in(5, 101), {}, member_in(0, 102)});
    since.pack(21, {1}, {member_in(4, 100)});
    const Assembled found = since.assemble();
    REQUIRE(found.packs.size() == 2);
    CHECK(found.packs[0].adopted == std::vector<ObjectId>{100, 0, 0, 0});
    CHECK(found.packs[1].adopted.empty());
    REQUIRE(found.files.size() == 1);
    CHECK(found.files[0].found.member == 3);
  }
}

}  // namespace
}  // namespace dfs
