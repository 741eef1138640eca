#include "actors/mount/heads/tree_cache.h"

#include <doctest/doctest.h>

namespace dfs::mount {
namespace {

constexpr Ino kTop = 2;

InodeInfo directory_info(Ino ino) {
  return {.ino = ino, .type = FileType::directory, .links = 2};
}

struct LeasedTree : TreeCache {
  explicit LeasedTree(size_t bytes_max = 1 << 20) : TreeCache(bytes_max) {
    pin(kTop);
    add_top(directory_info(kTop), 1, NameIn{kRootIno, "top"});
  }
};

TEST_CASE("tree cache: it stays within its memory, and keeps the directories in use") {
  LeasedTree tree;
  const size_t empty = tree.bytes();
  for (Ino directory = 1000; directory < 100'000; directory += 1000) {
    tree.link({kTop, std::to_string(directory)}, directory_info(directory), 1);
    for (Ino file = 1; file <= 100; ++file) {
      tree.link({directory, std::to_string(file)}, {.ino = directory + file}, 1);
    }
    tree.use(*tree.find(1000)->listing);
    tree.use(*tree.find(kTop)->listing);
    tree.trim();
    REQUIRE_FALSE(tree.is_full());
  }
  CHECK(tree.find(1001) != nullptr);
  CHECK(tree.find(2001) == nullptr);
  CHECK_FALSE(tree.find(1000)->listing->pays(1));
  Listing& forgotten = *tree.find(2000)->listing;
  CHECK(forgotten.pays(100 / 8 - 1));
  CHECK(forgotten.pays(4));
  CHECK_FALSE(forgotten.pays(1));
  tree.forget_names_in(*tree.find(kTop));
  CHECK(tree.bytes() == empty);
  CHECK(TreeCache(size_t{1} << 30).directory_names_max() == TreeCache::kDirectoryNamesMax);
}

TEST_CASE("tree cache: a file counts only with all its names") {
  LeasedTree tree;
  tree.link({kTop, "a"}, {.ino = 3, .size = 1, .links = 2}, 1);
  CHECK_FALSE(tree.find(3)->has_all_names());
  tree.link({kTop, "b"}, {.ino = 3, .size = 2, .links = 2}, 2);
  CHECK(tree.find(3)->has_all_names());
  CHECK(tree.find(3)->info.size == 2);
}

TEST_CASE("tree cache: a file that loses its name outside has no lists from before") {
  LeasedTree tree;
  tree.link({kTop, "a"}, {.ino = 3, .links = 2}, 1);
  tree.change_extras(*tree.find(3), [](InodeExtras& extras) { extras.lists.emplace(); });
  tree.update({.ino = 3, .links = 1}, 2);
  CHECK(tree.find(3)->extras == nullptr);
}

TEST_CASE("tree cache: the end of a lease spares the leases inside, and tells the kernel") {
  LeasedTree tree;
  std::vector<Ino> taken_back;
  tree.on_take_back = [&](Ino ino) { taken_back.push_back(ino); };
  tree.link({kTop, "inner"}, directory_info(3), 1);
  tree.pin(3);
  tree.link({3, "kept"}, {.ino = 4}, 1);
  tree.link({kTop, "lent"}, {.ino = 5}, 1);
  tree.find(4)->lent = tree.find(5)->lent = true;
  tree.unpin(kTop, true);
  CHECK(taken_back == std::vector<Ino>{5});
  CHECK(tree.find(4) != nullptr);
  tree.unpin(3, true);
  CHECK(tree.inodes().empty());
  CHECK(tree.bytes() == 0);
}

}  // namespace
}  // namespace dfs::mount
