// What a refused change takes along, and what the mount saves of it.
#include <doctest/doctest.h>

#include "actors/mount/heads/dependents.h"
#include "actors/mount/heads/rescuer.h"
#include "tests/broker/fake_bus.h"

namespace dfs::mount {
namespace {

constexpr Ino kTopDirectory = 2;

PendingChange change_of(Type type, Ino subject, Ino directory = kTopDirectory) {
  PendingChange change{{.type = type}, {}, {subject, directory}};
  change.path = "/top/" + std::to_string(subject);
  change.way = {kTopDirectory, kRootIno};
  change.top = kTopDirectory;
  if (type == Type::RemoveName) change.change.victim = subject;
  change.ends_victim = type == Type::RemoveName;
  return change;
}

PendingChange write_of(Ino file, Edit edit, FileRange range, std::string bytes, uint64_t size) {
  PendingChange change = change_of(Type::CommitWrites, file);
  change.writes = CommitWrites{{file}, {}, edit, {range}, {std::move(bytes)}};
  change.size_before = size;
  return change;
}

TEST_CASE("losses: a refused change takes only those along that depend on it") {
  Dependents lost;
  lost.add_lost(change_of(Type::MakeInode, 10));
  lost.add_lost(change_of(Type::CommitWrites, 11));
  lost.add_lost(change_of(Type::AddName, 12));
  lost.add_lost(change_of(Type::RemoveName, 13));
  CHECK(lost.includes(change_of(Type::MakeInode, 20, 10)));
  CHECK(lost.includes(change_of(Type::CommitWrites, 11)));
  CHECK(lost.includes(change_of(Type::MoveName, 11)));
  CHECK(lost.includes(change_of(Type::RemoveName, 12)));
  CHECK_FALSE(lost.includes(change_of(Type::CommitWrites, 12)));
  CHECK_FALSE(lost.includes(change_of(Type::CommitWrites, 13)));
  CHECK_FALSE(lost.includes(change_of(Type::MakeInode, 21)));
}

TEST_CASE("losses: a copy has the last bytes of a file, under its last name") {
  PendingChange renamed = change_of(Type::MoveName, 10);
  renamed.path = "/top/report";
  const std::vector<LostFileNote> files = files_in(
      {write_of(10, Edit::write, {0, 5}, "draft", 0), write_of(10, Edit::resize, {0, 0}, "", 5),
       write_of(10, Edit::write, {0, 2}, "ab", 0), write_of(10, Edit::append, {0, 1}, "c", 2),
       renamed, write_of(11, Edit::append, {0, 4}, "line", 2),
       write_of(12, Edit::write, {0, 4}, "temp", 0), change_of(Type::RemoveName, 12)});
  REQUIRE(files.size() == 2);
  CHECK(files[0].path == "/top/report");
  CHECK(files[0].content.bytes == "abc");
  CHECK(files[0].is_whole);
  CHECK(files[0].directories == std::vector{kTopDirectory});
  CHECK(files[1].content.bytes == std::string("\0\0line", 6));
  CHECK_FALSE(files[1].is_whole);
}

TEST_CASE("losses: a file whose rename is refused moves beside its target") {
  PendingChange renamed = change_of(Type::MoveName, 10);
  renamed.path = "/top/report";
  renamed.change.request.bytes =
      encode(MoveName{{kTopDirectory, "/draft"}, {kTopDirectory, "/report"}});
  const std::vector<LostFileNote> files = files_in({renamed});
  REQUIRE(files.size() == 1);
  CHECK(files[0].path == "/top/report");
  CHECK(files[0].former == std::vector<CachedName>{{kTopDirectory, "draft", 10}});
}

TEST_CASE("losses: the name of a copy is a valid name, also for the longest one") {
  CHECK(name_of_copy("/d/a.txt", true, 86'400'000, 0) == "a.txt.rescued-19700102-000000");
  std::string longest = "/x";
  while (longest.size() < kNameBytesMax) longest += "\u00e4";
  CHECK(bad_name(name_of_copy(longest, false, 0, 64)) == nullptr);
}

TEST_CASE("losses: only those who depend on one hear of it, until a resume") {
  FakeBus bus("client/1");
  Notebook notebook;
  Losses losses(bus, notebook);
  losses.add({change_of(Type::CommitWrites, 10)}, {Code::conflict, "why"});
  CHECK_FALSE(losses.state_at(10));
  CHECK_FALSE(losses.state_at(kRootIno));
  CHECK(losses.state_at(11));
  CHECK(losses.pass_guard(10, true));
  CHECK_FALSE(losses.pass_guard(10, false));
  CHECK(losses.pass_guard(10, false));

  std::vector<PendingChange> many;
  for (Ino ino = 0; ino < Losses::kInodesMax; ++ino)
    many.push_back(change_of(Type::AddName, 100 + ino));
  losses.add(many, {Code::conflict, "why"});
  CHECK_FALSE(losses.state_at(11));
  losses.resume();
  CHECK(losses.state());
  CHECK(losses.state_at(10));
}

}  // namespace
}  // namespace dfs::mount
