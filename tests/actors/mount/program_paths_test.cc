#include "actors/mount/program_paths.h"

#include <doctest/doctest.h>

namespace dfs::mount {

TEST_CASE("program paths: the directories above a look-up tell equal names apart") {
  const ProgramPath twice{"/mnt/home", "d/./d"};
  CHECK(place_look_up({"d", "d", "home"}, twice, {}) == SystemCall::makes_name);
  CHECK(place_look_up({"d", "home"}, twice, {}) == SystemCall::other);
  CHECK(place_look_up({"d", "d", "home"}, {"/mnt/home/d", "d/d"}, {}) == SystemCall::other);
  CHECK(place_look_up({"d", "d"}, {"/elsewhere", "/mnt/d/d"}, {}) == SystemCall::makes_name);
  CHECK(place_look_up({"d", "d"}, {"/", "/mnt/d/d/d"}, {}) == SystemCall::unknown);
}

TEST_CASE("program paths: the look-up of the source of a link makes no name") {
  const ProgramPath made{"/mnt", "b/f"};
  const ProgramPath linked{"/mnt", "a/f"};
  CHECK(place_look_up({"f", "a"}, made, linked) == SystemCall::other);
  CHECK(place_look_up({"f", "b"}, made, linked) == SystemCall::makes_name);
  CHECK(place_look_up({"b"}, made, linked) == SystemCall::other);
  CHECK(place_look_up({"f"}, {}, linked) == SystemCall::unknown);
}

}  // namespace dfs::mount
