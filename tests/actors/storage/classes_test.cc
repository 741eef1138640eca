// A block goes only into a directory of the class that its pool names.
#include <doctest/doctest.h>

#include "tests/actors/storage/volumes_fixture.h"

namespace dfs::storage {

namespace {

constexpr GroupId kOnAnyDisk = 0;
constexpr GroupId kOnSsd = 1;
constexpr GroupId kOnHdd = 2;

struct ClassedVolumes : VolumesFixture {
  explicit ClassedVolumes(std::vector<std::string> names) : VolumesFixture(names.size()) {
    restart_as(std::move(names));
  }
  void restart_as(std::vector<std::string> names) {
    stop();
    classes = std::move(names);
    REQUIRE(start().ok());
    volumes->place_by([](GroupId group) {
      return group == kOnSsd ? "ssd" : group == kOnHdd ? "hdd" : "";
    });
  }
  std::set<size_t> homes_of_new_blocks(GroupId group, bool repair = false) {
    std::set<size_t> homes;
    for (int i = 0; i < 12; ++i) {
      const BlockKey key{++last_object, 0, group};
      REQUIRE(put(key, std::string(1000, 'x'), repair).ok());
      homes.insert(home(key));
    }
    return homes;
  }
  ObjectId last_object = 0;
};

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("blocks and their repairs go to the directories of their class") {
    ClassedVolumes node({"hdd", "ssd", "hdd"});
    CHECK(node.homes_of_new_blocks(kOnAnyDisk) == std::set<size_t>{0, 1, 2});
    CHECK(node.homes_of_new_blocks(kOnSsd) == std::set<size_t>{1});
    CHECK(node.homes_of_new_blocks(kOnSsd, true) == std::set<size_t>{1});
    CHECK(node.homes_of_new_blocks(kOnHdd) == std::set<size_t>{0, 2});
    const VolumesStats stats = node.volumes->stats();
    CHECK(class_names(sizes_of(stats.classes)) == "hdd,ssd");
    CHECK(stats.classes.at(0).total_bytes == 2 * stats.classes.at(1).total_bytes);
  }

  TEST_CASE("a node whose last directory of a class failed takes no block of that class") {
    ClassedVolumes node({"hdd", "ssd"});
    node.missing = 1;
    node.restart_as({"hdd", "ssd"});
    CHECK(class_names(sizes_of(node.volumes->stats().classes)) == "hdd");
    CHECK(node.put({1, 0, kOnSsd}, "new").code() == Code::io_error);
    CHECK(node.put({1, 0, kOnSsd}, "repair", true).code() == Code::io_error);
    CHECK(node.put({2, 0, kOnHdd}, "other").ok());
  }

  TEST_CASE("a directory that gets another class keeps its blocks, and has them repaired") {
    ClassedVolumes node({"ssd"});
    const BlockKey key{1, 0, kOnSsd};
    REQUIRE(node.put(key, "before").ok());
    node.restart_as({"hdd"});
    CHECK(*node.get(key) == "before");
    node.damage(key);
    CHECK(node.get(key).code() == Code::corrupt);
    REQUIRE(node.put(key, "before", true).ok());
    CHECK(*node.get(key) == "before");
    CHECK(node.put({2, 0, kOnSsd}, "after").code() == Code::io_error);
  }
}

}  // namespace dfs::storage
