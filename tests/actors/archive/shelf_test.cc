#include "actors/storage/archive_shelf.h"

#include <doctest/doctest.h>

#include "tests/sim/sim_disk.h"

namespace dfs::archive {

TEST_SUITE_BEGIN("archive");

TEST_CASE("shelf: it only appends, and a crash keeps what it has confirmed") {
  sim::SimDisk disk;
  const auto shelf = storage::ArchiveShelf::in(disk, {"/first", "/second"});
  REQUIRE(shelf->write({{}, "1.part", 0, false}, "ab"));
  CHECK(shelf->write({{}, "1.part", 1, false}, "x").code() == Code::conflict);
  CHECK(shelf->write({{}, "2.log", 5, true}, "x").code() == Code::not_found);
  REQUIRE(shelf->write({{}, "1.part", 2, false, "1.base"}, "cd"));
  REQUIRE(shelf->save_mark({"c", 3}));
  disk.crash([] { return 0; });
  const auto again = storage::ArchiveShelf::in(disk, {"/second", "/first"});
  CHECK(*again->read({"1.base", 1}) == "bcd");
  CHECK(again->read({"1.base", UINT64_MAX})->empty());
  CHECK(again->load_mark()->incarnation == 3);
  CHECK(again->list("")->files.size() == 1);
}

TEST_CASE("shelf: it lists 1000 files at once, and leaves room on a full disk") {
  sim::SimDisk disk(32 << 20);
  const auto shelf = storage::ArchiveShelf::in(disk, {"/node"});
  for (int i = 1000; i <= 2000; ++i) REQUIRE(shelf->write({{}, std::to_string(i) + ".log"}, ""));
  CHECK(shelf->list("")->more);
  CHECK_FALSE(shelf->list("1000.log")->more);
  CHECK(shelf->write({{}, "a.part"}, std::string((31 << 20) + 1, 'x')).code() == Code::no_space);
  CHECK(shelf->write({{}, "a.part"}, std::string(30 << 20, 'x')));
}

TEST_SUITE_END();

}  // namespace dfs::archive
