#include "actors/mount/kernel_names.h"

#include <doctest/doctest.h>

#include "tests/broker/fake_bus.h"

namespace dfs::mount {
namespace {

constexpr Duration kSecond = std::chrono::seconds(1);

// The kernel has cached /d (2) and /d/f (3).
struct CachedTree {
  CachedTree() {
    names.add(kRootIno, "d", {2, FileType::directory}, kSecond);
    names.add(2, "f", {3}, kSecond);
  }
  std::string way(Ino ino, uint32_t pid = 1) {
    std::vector<CachedName> all;
    names.add_way(pid, ino, all);
    std::string text;
    for (const CachedName& each : all) text += each.name;
    return text;
  }

  FakeBus bus;
  KernelNames names{bus};
};

TEST_CASE("kernel names: a name is on the way until a late call can no longer have followed it") {
  CachedTree tree;
  CHECK(tree.way(3) == "fd");
  tree.bus.advance(kSecond + KernelNames::kLateCalls - Duration(1));
  CHECK(tree.way(3) == "fd");
  tree.bus.advance(Duration(1));
  CHECK(tree.way(3) == "");
}

TEST_CASE("kernel names: a name that leads elsewhere stays on the way of other threads") {
  CachedTree tree;
  tree.names.spare(1, {kRootIno, "d", 2});
  CHECK(tree.names.must_expire({kRootIno, "d", 2}));
  tree.names.contend({kRootIno, "d", 2});
  CHECK(tree.names.add(kRootIno, "d", {4, FileType::directory}, kSecond) == Duration::zero());
  CHECK(tree.way(3, 1) == "f");
  CHECK(tree.way(3, 2) == "fd");
  tree.bus.advance(KernelNames::kContended);
  CHECK(tree.names.add(kRootIno, "d", {2, FileType::directory}, kSecond) == kSecond);
  CHECK(tree.way(3, 1) == "fd");
}

TEST_CASE("kernel names: the table follows the changes of its own mount") {
  CachedTree tree;
  tree.names.add(2, "g", {4}, kSecond);
  tree.names.move({2, "/f"}, {2, "/g"}, true);
  CHECK(tree.way(3) + tree.way(4) == "gdfd");
  tree.names.move({2, "/g"}, {kRootIno, "/h"}, false);
  CHECK(tree.way(3) == "h");
  CHECK_FALSE(tree.names.may_be_below(3, 2, kRootIno));
  CHECK(tree.names.may_be_below(4, 2, kRootIno));
  tree.names.remove({kRootIno, "/h"});
  CHECK(tree.way(3) == "");
}

TEST_CASE("kernel names: an inode goes when the kernel has forgotten all answers") {
  CachedTree tree;
  tree.names.add(2, "f", {3}, kSecond);
  tree.names.forget(3, 1);
  CHECK(tree.names.find({2, "/f"}) == 3);
  tree.names.forget(3, 1);
  CHECK_FALSE(tree.names.drop(2, "f"));
}

TEST_CASE("kernel names: only the last answer knows a directory that the kernel has evicted") {
  CachedTree tree;
  tree.names.add(2, "l", {4, FileType::link}, kSecond);
  for (const Ino ino : {4, 3, 2}) tree.names.forget(ino, 1);
  CHECK(tree.names.find_last({kRootIno, "/d"}) == 2);
  CHECK(tree.names.find({kRootIno, "/d"}) == 0);
  CHECK(tree.way(2) == "");
  CHECK(tree.names.find_last({2, "/f"}) == 0);
  CHECK(tree.names.find_last({2, "/l"}) == 0);
}

TEST_CASE("kernel names: news about an evicted directory ends its last answer") {
  CachedTree tree;
  tree.names.forget(3, 1);
  tree.names.forget(2, 1);
  SUBCASE("a look-up finds nothing") {
    CHECK_FALSE(tree.names.drop(kRootIno, "d"));
  }
  SUBCASE("the name leads to a file") {
    tree.names.add(kRootIno, "d", {4}, kSecond);
    CHECK(tree.names.find_last({kRootIno, "/d"}) == 4);
    tree.names.forget(4, 1);
  }
  SUBCASE("the directory has another name") {
    tree.names.add(kRootIno, "e", {2, FileType::directory}, kSecond);
  }
  SUBCASE("this mount removes it") {
    tree.names.remove({kRootIno, "/d"});
  }
  SUBCASE("this mount renames it") {
    tree.names.move({kRootIno, "/d"}, {kRootIno, "/e"}, false);
  }
  CHECK(tree.names.find_last({kRootIno, "/d"}) == 0);
}

TEST_CASE("kernel names: a directory that lost its name before the eviction has no last answer") {
  CachedTree tree;
  SUBCASE("by a failed look-up") {
    tree.names.drop(kRootIno, "d");
  }
  SUBCASE("by a removal") {
    tree.names.remove({kRootIno, "/d"});
  }
  SUBCASE("by a rename of another machine") {
    tree.names.add(kRootIno, "e", {2, FileType::directory}, kSecond);
  }
  tree.names.forget(2, 2);
  CHECK(tree.names.find_last({kRootIno, "/d"}) == 0);
}

TEST_CASE("kernel names: a name in doubt has no last answer") {
  CachedTree tree;
  const At name{kRootIno, "/d"};
  tree.names.set_in_doubt(name, true);
  CHECK(tree.names.find_last(name) == 0);
  CHECK(tree.names.find(name) == 2);
  Ino wanted = 2;
  SUBCASE("the heads refuse the change") {
    tree.names.set_in_doubt(name, false);
  }
  SUBCASE("a look-up finds the name") {
    tree.names.add(kRootIno, "d", {2, FileType::directory}, kSecond);
  }
  SUBCASE("the heads say nothing") {
    wanted = 0;
  }
  CHECK(tree.names.find_last(name) == wanted);
  tree.names.forget(2, 2);
  CHECK(tree.names.find_last(name) == wanted);
}

TEST_CASE("kernel names: at the limit, the directory that was evicted first goes") {
  CachedTree tree;
  constexpr Ino kFirst = 10;
  const auto evict = [&](Ino ino) {
    tree.names.add(2, std::to_string(ino), {ino, FileType::directory}, kSecond);
    tree.names.forget(ino, 1);
  };
  for (Ino ino = kFirst; ino < kFirst + EvictedNames::kNamesMax; ++ino) evict(ino);
  CHECK(tree.names.find_last({2, "/10"}) == 10);
  evict(kFirst + EvictedNames::kNamesMax);
  CHECK(tree.names.find_last({2, "/10"}) == 0);
  CHECK(tree.names.find_last({2, "/11"}) == 11);
}

TEST_CASE("kernel names: the kernel caches no name that the table cannot check") {
  CachedTree tree;
  CHECK(tree.names.add(2, "l", {4, FileType::link}, kSecond) == Duration::zero());
  CHECK(tree.names.add(2, "second", {3}, kSecond) == Duration::zero());
  for (size_t i = 2; i <= KernelNames::kNamesMax; ++i) {
    tree.names.add(2, std::to_string(i), {3}, kSecond);
  }
  CHECK(tree.names.find({2, "/" + std::to_string(KernelNames::kNamesMax - 1)}) == 3);
  CHECK(tree.names.find({2, "/" + std::to_string(KernelNames::kNamesMax)}) == 0);
  Ino next = 5;
  while (tree.names.add(kRootIno, std::to_string(next), {next}, kSecond) == kSecond) ++next;
  CHECK(next - 3 == KernelNames::kInodesMax);
  tree.bus.advance(kSecond);
  CHECK(tree.names.add(kRootIno, "after the sweep", {next}, kSecond) == kSecond);
  CHECK(tree.names.find({kRootIno, "/d"}) == 0);
  CHECK(tree.names.find_last({kRootIno, "/d"}) == 2);
}

}  // namespace
}  // namespace dfs::mount
