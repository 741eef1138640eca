// The numbers and names under which a kernel sees the past.
#include <doctest/doctest.h>

#include "actors/mount/past_views.h"
#include "actors/mount/snapshot_names.h"

namespace dfs::mount {
namespace {

TEST_CASE("a view keeps its slot, and the one that was unused for the longest time goes") {
  Notebook book;
  PastViews views(book);
  const auto enter = [&](LogIndex snapshot) { return views.enter({0, 7, {snapshot}, "/"}).slot; };
  std::vector<uint64_t> slots;
  for (LogIndex i = 1; i <= PastViews::kViewsMax; ++i) slots.push_back(enter(i));
  CHECK(enter(1) == slots[0]);
  enter(PastViews::kViewsMax + 1);
  CHECK(views.find(slots[0])->at.index == 1);
  CHECK(views.find(slots[1]) == nullptr);
  for (const uint64_t slot : slots) {
    REQUIRE(slot > kByTimeSlot);
    REQUIRE(slot_in(past_node(slot, kPastInoMax)) == slot);
    REQUIRE(past_node(slot, kPastInoMax) <= INT64_MAX);
  }
}

TEST_CASE("each snapshot has a name that a file can have, and one by its time") {
  CHECK(file_name_of({"monday", 7}) == "monday");
  CHECK(file_name_of({"entry:08", 7}) == "entry:08");
  for (const char* name : {"a/b", "..", ".by-time", "entry:8"}) {
    CHECK(entry_in_name(file_name_of({name, 7})) == 7);
  }
  CHECK(time_name_of(1'704'067'205) == "@GMT-2024.01.01-00.00.05");
  CHECK(second_in_name("@GMT-2024.01.01-00.00.05") == 1'704'067'205);
  for (const char* name : {"@GMT-2024.1.1-0.0.5", "@GMT-2024.02.31-00.00.05", "@GMT", ""}) {
    CHECK(second_in_name(name) == 0);
  }
}

}  // namespace
}  // namespace dfs::mount
