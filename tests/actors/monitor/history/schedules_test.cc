#include "actors/monitor/history/schedules.h"

#include "actors/monitor/history/periods.h"
#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

constexpr int64_t kScheduleHourMs = 3'600'000;
constexpr int64_t kScheduleDayMs = 24 * kScheduleHourMs;
constexpr int64_t kMondayOf2024Ms = 1'704'067'200'000;  // the first of January

// The directory /home belongs to the user 1000.
struct Scheduled : Past {
  Scheduled() {
    raise_level();
    REQUIRE(make_dir("/home").ok());
    give_home_to(1000);
    time_ms = kMondayOf2024Ms;
  }
  void give_home_to(uint32_t uid) {
    REQUIRE(ask(SetAttributes{
                    .path = "/home", .set_mode = true, .mode = 0700, .set_owner = true, .uid = uid})
                .ok());
  }
  Code schedule(const Requester& setter, KeptPeriods keep, const std::string& path = "/home") {
    who = setter;
    const Code code = ask(SetSnapshotSchedule{path, keep}).code();
    who.reset();
    return code;
  }
  // What the job does in each of so many hours.
  void pass_hours(int hours, uint32_t limit = 64) {
    for (int hour = 0; hour < hours; ++hour) {
      time_ms += kScheduleHourMs - time_ms % kScheduleHourMs;
      for (bool has_work = true; has_work;) {
        Rows rows(*table);
        const std::vector<std::string> due = due_schedules(rows, "", time_ms)->paths;
        for (const std::string& path : due) REQUIRE(tell<Pruned>(FollowSchedule{path, limit}).ok());
        has_work = !due.empty();
      }
    }
  }
  // Without their endings.
  std::vector<std::string> snapshot_names() {
    Rows rows(*table);
    const Result<SnapshotList> list = list_snapshots(rows, {}, index, superuser());
    std::vector<std::string> names;
    for (const SnapshotView& each : list->snapshots) {
      CHECK(each.scheduled == each.name.starts_with("auto-2024"));
      names.push_back(each.name.substr(0, each.name.find('~')));
    }
    return names;
  }
  std::vector<SnapshotSchedule> schedules_for(const Requester& asking) {
    Rows rows(*table);
    return list_snapshot_schedules(rows, {}, asking)->schedules;
  }
};

using SnapshotNames = std::vector<std::string>;

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("schedules: what stays is written as numbers of periods") {
    CHECK(KeptPeriods::parse("12m,24h,30d")->text() == "24h,30d,12m");
    CHECK(KeptPeriods::parse("1h,2d,3w,4m,990y")->counts() == KeptPeriods::Counts{1, 2, 3, 4, 990});
    for (const char* text : {"", "h", "24", "0h", "-1h", "1h,", ",1h", "1h,2h", "1 h", "1s", "1hd",
                             "1000h,1d", "4294967296h"}) {
      CHECK_MESSAGE(KeptPeriods::parse(text).code() == Code::usage, text);
    }
    CHECK(SetSnapshotSchedule{"/", {UINT32_MAX, 2}}.invalid() != nullptr);
  }

  TEST_CASE("schedules: the first snapshot of each period stays, however long the gaps are") {
    const KeptPeriods keep{24, 30, 4, 12, 2};
    std::vector<int64_t> kept;
    const auto add = [&](int64_t time_ms) {
      kept.push_back(time_ms);
      const std::vector<bool> stays = snapshots_that_stay(keep, kept);
      std::vector<int64_t> rest;
      for (size_t i = 0; i < kept.size(); ++i) {
        if (stays[i]) rest.push_back(kept[i]);
      }
      kept = rest;
    };
    for (int64_t hour = 0; hour < 366 * 24; ++hour) add(kMondayOf2024Ms + hour * kScheduleHourMs);
    CHECK(kept.size() == 12 + 30 + 23);  // the Mondays and the last midnight are among the days
    CHECK(kept.at(2) == kMondayOf2024Ms + (31 + 29) * kScheduleDayMs);
    add(kMondayOf2024Ms + 5000 * kScheduleDayMs);
    CHECK(kept.size() == 12 + 29 + 23 + 1);

    const KeptPeriods weekly{.weeks = 1};
    CHECK(has_new_period(weekly, kMondayOf2024Ms - 1, kMondayOf2024Ms));
    CHECK_FALSE(has_new_period(weekly, kMondayOf2024Ms, kMondayOf2024Ms + 7 * kScheduleDayMs - 1));
  }

  TEST_CASE("schedules: one deletes only its own snapshots, and leaves them when it ends") {
    Scheduled machine;
    REQUIRE(machine.create_snapshot("auto-by-hand", "/home") == Code::ok);
    REQUIRE(machine.schedule(user(1000), {9}) == Code::ok);
    machine.pass_hours(5);
    REQUIRE(machine.tell<Pruned>(FollowSchedule{"/home"}).ok());  // a new leader repeats it
    CHECK(machine.snapshot_names().size() == 6);

    REQUIRE(machine.schedule(user(1000), {1, 1}) == Code::ok);
    machine.pass_hours(1, 1);
    SnapshotNames names = {"auto-by-hand", "auto-2024-01-01-0100Z", "auto-2024-01-01-0600Z"};
    CHECK(machine.snapshot_names() == names);

    REQUIRE(machine.schedule(user(1000), {}) == Code::ok);
    CHECK(machine.schedule(user(1000), {}) == Code::not_found);
    machine.pass_hours(1);
    REQUIRE(machine.schedule(user(1000), {1}) == Code::ok);
    machine.pass_hours(2);
    names.emplace_back("auto-2024-01-01-0900Z");
    CHECK(machine.snapshot_names() == names);
  }

  TEST_CASE("schedules: one has the rights of who has set it, and rests without its directory") {
    Scheduled machine;
    Requester narrow = superuser();
    narrow.below = "/other";
    for (const Requester& each : {user(1001), narrow}) {
      CHECK(machine.schedule(each, {1}) == Code::denied);
    }
    REQUIRE(machine.schedule(user(1000), {1}) == Code::ok);
    CHECK(machine.schedule(user(1001), {}) == Code::denied);
    for (const Requester& each : {user(1001), narrow}) CHECK(machine.schedules_for(each).empty());
    machine.pass_hours(1);
    const SnapshotNames first = machine.snapshot_names();

    const auto rests = [&] {
      machine.pass_hours(2);
      CHECK_FALSE(machine.tell<Pruned>(FollowSchedule{"/home"}).ok());
      CHECK(machine.snapshot_names() == first);
      CHECK_FALSE(machine.schedules_for(user(1000)).at(0).trouble.empty());
    };
    machine.give_home_to(1001);
    rests();
    REQUIRE(machine.remove("/home") == Code::ok);
    rests();

    REQUIRE(machine.make_dir("/home").ok());
    machine.give_home_to(1000);
    REQUIRE(machine.schedule(superuser(), {2}) == Code::ok);
    CHECK(machine.schedule(user(1000), {}) == Code::denied);
    machine.pass_hours(1);
    CHECK(machine.snapshot_names().size() == 2);
  }

  TEST_CASE("schedules: a cluster has 1000, and one user gets three quarters") {
    Scheduled machine;
    const auto count_until_full = [&](const Requester& setter) {
      for (size_t count = 0;; ++count) {
        const std::string path = "/home/" + std::to_string(machine.index);
        machine.who = setter;
        REQUIRE(machine.make_dir(path).ok());
        if (machine.schedule(setter, {1}, path) == Code::too_large) return count;
      }
    };
    CHECK(count_until_full(user(1000)) == 750);
    CHECK(count_until_full(superuser()) == 250);
    Rows rows(*machine.table);
    size_t due = 0;
    DueSchedules page;
    do {
      page = *due_schedules(rows, page.next, machine.time_ms);
      due += page.paths.size();
    } while (!page.next.empty());
    CHECK(due == kSchedulesMax);
  }
}

}  // namespace dfs
