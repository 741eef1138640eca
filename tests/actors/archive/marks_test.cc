#include "actors/archive/marks.h"

#include <doctest/doctest.h>

namespace dfs::archive {

TEST_SUITE_BEGIN("archive");

TEST_CASE("marks: only a leader that begins behind a mark may follow it") {
  const HeadsMark known{"c", 1, 77, 100, 150};
  CHECK(HeadsMark{"c", 1, 77, 100, 120}.may_follow(known));
  CHECK(HeadsMark{"c", 1, 78, 151, 151}.may_follow(known));
  CHECK_FALSE(HeadsMark{"c", 1, 78, 150, 900}.may_follow(known));
  CHECK_FALSE(HeadsMark{"c", 0, 78, 900, 900}.may_follow(known));
  CHECK(HeadsMark{"c", 2, 78, 1, 1}.may_follow(known));
  CHECK(HeadsMark{"c", kIncarnationsMax - 1}.invalid() == nullptr);
  CHECK(HeadsMark{"c", kIncarnationsMax}.invalid() != nullptr);
}

TEST_CASE("marks: a node cannot make or change one") {
  const WrappingKey key = key_of_archive("secret");
  const HeadsMark mark = proven(key, {"c", 1, 77, 100, 150});
  CHECK(is_proven(key, mark));
  CHECK_FALSE(is_proven(key_of_archive(""), mark));
  HeadsMark further = mark;
  ++further.index;
  CHECK_FALSE(is_proven(key, further));
  HeadsMark restored = mark;
  restored.restored = true;
  CHECK_FALSE(is_proven(key, restored));
}

TEST_SUITE_END();

}  // namespace dfs::archive
