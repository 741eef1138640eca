#include "actors/client/trees/tree_walk.h"

#include <doctest/doctest.h>

#include <set>

#include "tests/actors/client/trees/fake_tree.h"

using namespace dfs;
using namespace dfs::trees;

namespace {

using Paths = std::vector<std::string>;

struct Walked {
  Paths visited;
  Paths left;
  Paths failed;
  std::set<std::string> last;
};

Walked walk(FakeTree& tree, WalkRules rules = {}, size_t stop_after = SIZE_MAX,
            const std::string& root = "/") {
  Walked walked;
  rules.leaves = true;
  TreeWalk walk(tree.scope, tree.lister(), {{root, {.type = FileType::directory}}},
                std::move(rules));
  while (walked.visited.size() < stop_after) {
    const Result<std::optional<WalkedEntry>> next = at_once(walk.next());
    if (!next) {
      walked.failed.push_back(walk.failed_at());
      continue;
    }
    if (!*next) break;
    const WalkedEntry& entry = **next;
    (entry.leaves ? walked.left : walked.visited).push_back(entry.path);
    if (entry.last) walked.last.insert(entry.path);
    if (entry.closed && !entry.leaves) walked.failed.push_back(entry.path);
  }
  return walked;
}

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("a walk visits parents first and siblings in the order of their names") {
    FakeTree tree;
    tree.add("/b/2").add("/b/1").add("/a").add("/b/deep/er/x").add("/c/").add("/b.txt");
    const Walked walked = walk(tree);
    CHECK(walked.visited == Paths{"/", "/a", "/b", "/b/1", "/b/2", "/b/deep", "/b/deep/er",
                                  "/b/deep/er/x", "/b.txt", "/c"});
    CHECK(walked.left == Paths{"/b/deep/er", "/b/deep", "/b", "/c", "/"});
  }

  TEST_CASE("a walk knows which entry is the last of its directory, also at the end of a page") {
    FakeTree tree(2);
    tree.add("/1").add("/2").add("/3").add("/4").add("/4d/a").add("/4d/b");
    CHECK(walk(tree).last == std::set<std::string>{"/", "/4d", "/4d/b"});
    // Of those that are kept.
    WalkRules directories;
    directories.keep = [](const WalkedEntry& found) { return found.directory(); };
    tree.add("/0/").add("/9");
    CHECK(walk(tree, directories).visited == Paths{"/", "/0", "/4d"});
    CHECK(walk(tree, directories).last == std::set<std::string>{"/", "/4d"});
  }

  TEST_CASE("a walk enters neither what is too deep nor what is left out") {
    FakeTree tree;
    tree.add("/a/b/c/d").add("/skip/x").add("/z");
    WalkRules rules;
    rules.depth_max = 2;
    rules.keep = [](const WalkedEntry& found) { return found.name() != "skip"; };
    CHECK(walk(tree, rules).visited == Paths{"/", "/a", "/a/b", "/z"});
    for (const std::string& directory : tree.lists) {
      CHECK(directory != "/skip");
      CHECK(directory != "/a/b");
    }
  }

  TEST_CASE("a walk goes on where a directory cannot be listed, and passes over what is gone") {
    FakeTree tree;
    tree.add("/a/x").add("/b/x").add("/c/x");
    tree.fail("/a", Code::denied);
    tree.fail("/b", Code::not_found);
    const Walked walked = walk(tree);
    CHECK(walked.visited == Paths{"/", "/a", "/b", "/c", "/c/x"});
    CHECK(walked.failed == Paths{"/a"});
    tree.fail("/a", Code::local_io);
    CHECK(walk(tree).visited == walked.visited);
    CHECK(walk(tree, {}, SIZE_MAX, "/nowhere").failed == Paths{"/nowhere"});
  }

  TEST_CASE("a walk goes on after a failure, and may go level by level") {
    FakeTree tree;
    tree.add("/a/b/c").add("/d/e").add("/f/g").add("/h");
    tree.fail("/d", Code::corrupt);
    CHECK(walk(tree).visited == Paths{"/", "/a", "/a/b", "/a/b/c", "/f", "/f/g", "/h"});
    CHECK(walk(tree).failed == Paths{"/d"});
    const Walked levels = walk(tree, {.breadth_first = true});
    CHECK(levels.visited == Paths{"/", "/a", "/d", "/f", "/h", "/a/b", "/f/g", "/a/b/c"});
    CHECK(levels.failed == Paths{"/d"});
  }

  TEST_CASE("a walk lists a limited number of directories ahead, however deep it is") {
    FakeTree tree(1000);
    std::string deep;
    for (int level = 0; level < 30; ++level, deep += "/0") {
      for (int i = 0; i < 20; ++i) tree.add(deep + "/" + std::to_string(i) + "/");
    }
    CHECK(walk(tree, {.ahead = 8}, 31).visited.back() == deep);
    CHECK(tree.lists.size() > 31 + 8);
    CHECK(tree.lists.size() <= 31 + 64);
  }

  TEST_CASE("a walk ends where its visitor says so") {
    FakeTree tree(1000);
    for (int i = 0; i < 5000; ++i) tree.add("/" + std::to_string(i) + "/x");
    CHECK(walk(tree, {}, 3).visited.size() == 3);
    // A page for the root and the next one, and a few ahead.
    CHECK(tree.lists.size() < 20);
  }

  TEST_CASE("a walk through many pages of many directories finds all") {
    FakeTree tree(7);
    size_t expected = 1;
    for (int i = 0; i < 60; ++i) {
      for (int j = 0; j < 60; ++j) tree.add("/" + std::to_string(i) + "/" + std::to_string(j));
      expected += 61;
    }
    const Walked walked = walk(tree);
    CHECK(walked.visited.size() == expected);
    CHECK(walked.left.size() == 61);
  }

  TEST_CASE("what was found knows its path below the beginning") {
    WalkedEntry found;
    found.path = "/a/b/c";
    CHECK(found.below("/a") == "b/c");
    CHECK(found.below("/") == "a/b/c");
    CHECK(found.below("/a/b/c").empty());
  }
}
