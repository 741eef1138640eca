// Moments in which a mount was writing.
#include "actors/monitor/mounts/whole_moments.h"

#include "actors/monitor/history/operations.h"
#include "actors/monitor/tree/whole_rows.h"
#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

struct WrittenMoment : MountedMachine {
  explicit WrittenMoment(uint32_t level = kFeatureLevel) : MountedMachine(level) {
    REQUIRE(make_dir("/quiet").ok());
    time_ms = (version_period_of(time_ms) + 1) * kUnfinishedMsMax;
    REQUIRE(write(file, 0, "old") == Code::ok);
    by_entry.index = index;
    by_time.time_ms = time_ms++;
  }
  Result<MomentChecked> check(const CheckMoment& request) {
    Rows rows(*table);
    return check_moment(rows, request, {index, time_ms}, superuser());
  }
  Result<StatReply> stat_at(const Moment& at, const std::string& path = "/f") {
    Rows rows(*table);
    return answer_whole(rows, at, path, index, superuser(),
                        [&](Rows& then) { return dfs::stat(then, Stat{path}, superuser()); });
  }
  std::vector<PastVersion> versions(uint32_t limit) {
    Rows rows(*table);
    std::vector<PastVersion> all;
    for (GetHistory request{"/f", 0, limit};; request.after = all.back().since) {
      const Result<HistoryList> page = dfs::history(rows, rows, request, superuser());
      REQUIRE(page.ok());
      all.insert(all.end(), page->versions.begin(), page->versions.end());
      if (!page->more) return all;
    }
  }

  Ino file = make("/f");
  Moment by_entry;
  Moment by_time;
};

TEST_CASE("moments: one may change until all versions are finished, or its period ends") {
  WrittenMoment machine;
  CHECK(machine.check({machine.by_entry})->may_change);
  CHECK(machine.check({machine.by_time})->may_change);
  CHECK(machine.check({{0, INT64_MAX}})->last == machine.index);
  SUBCASE("a reader") {
    REQUIRE(machine.ask(FinishAllVersions()).ok());
    CHECK_FALSE(machine.check({machine.by_entry})->may_change);
  }
  SUBCASE("the clock") {
    machine.time_ms = (version_period_of(machine.time_ms) + 1) * kUnfinishedMsMax;
  }
  REQUIRE(machine.write(machine.file, 0, "new") == Code::ok);
  CHECK_FALSE(machine.check({machine.by_time})->may_change);
  CHECK(machine.check({machine.by_entry, "/"}).ok());
  CHECK(machine.check({machine.by_time, "/"}).ok());
}

TEST_CASE("moments: one that was amended is whole only for other directories") {
  WrittenMoment machine;
  REQUIRE(machine.write(machine.file, 0, "new") == Code::ok);
  REQUIRE(machine.rename("/f", "/quiet/f") == Code::ok);
  for (const Moment& at : {machine.by_entry, machine.by_time}) {
    CHECK(machine.check({at, "/"}).code() == Code::conflict);
    CHECK(machine.check({at, "/quiet"}).ok());
  }
}

TEST_CASE("moments: a read refuses later content, and names the nearest whole moments") {
  WrittenMoment machine;
  CHECK(machine.stat_at(machine.by_entry)->info.size == 3);
  REQUIRE(machine.write(machine.file, 0, "later") == Code::ok);
  const Moment last_entry{machine.index};
  const Moment last_time{0, machine.time_ms};
  SUBCASE("the file keeps its name") {}
  SUBCASE("a rename follows") {
    REQUIRE(machine.rename("/f", "/g") == Code::ok);
  }
  for (const Moment& at : {machine.by_entry, machine.by_time, Moment{0, last_time.time_ms - 1}}) {
    Result<StatReply> refused = machine.stat_at(at);
    REQUIRE(refused.code() == Code::conflict);
    CHECK(refused.error().cause["whole_before"] == std::to_string(machine.by_entry.index - 1));
    CHECK(refused.error().cause["whole_after"] == std::to_string(last_entry.index));
    CHECK(machine.stat_at(at, "/quiet").ok());
  }
  CHECK(machine.stat_at({machine.by_entry.index - 1})->info.size == 0);
  for (const Moment& at : {last_entry, last_time}) {
    const Result<StatReply> whole = machine.stat_at(at);
    REQUIRE(whole.ok());
    CHECK(whole->info.size == 5);
  }
}

TEST_CASE("moments: an entry of release 0.5.0 copies later content again, and a new one does not") {
  for (const uint32_t level : {kFencingLevel, kSafeDefaultsLevel}) {
    WrittenMoment machine(level);
    REQUIRE(machine.write(machine.file, 0, "later") == Code::ok);
    CHECK(machine.stat_at(machine.by_entry).code() == Code::conflict);
    const Code wanted = level == kFencingLevel ? Code::ok : Code::conflict;
    CHECK(machine.ask(CopyFile{"/f", "/copy", machine.by_entry}).code() == wanted);
  }
}

TEST_CASE("moments: a snapshot stays whole after a rename by release 0.5.0") {
  WrittenMoment machine(kFencingLevel);
  REQUIRE(machine.write(machine.file, 0, "later") == Code::ok);
  REQUIRE(machine.ask(CreateSnapshot{"monday", "/"}).ok());
  REQUIRE(machine.rename("/f", "/g") == Code::ok);
  CHECK(machine.stat_at({0, 0, "monday"}).ok());
}

TEST_CASE("moments: history lists whole ones, without a gap, in pages of any size") {
  WrittenMoment machine;
  for (size_t size = 4; size < 10; ++size) {
    REQUIRE(machine.write(machine.file, 0, std::string(size, 'x')) == Code::ok);
    if (size % 2 == 1) REQUIRE(machine.ask(FinishAllVersions()).ok());
  }
  for (const uint32_t limit : {1u, 2u, 100u}) {
    const std::vector<PastVersion> versions = machine.versions(limit);
    REQUIRE(versions.size() == 4);
    for (size_t i = 0; i < versions.size(); ++i) {
      CHECK(versions[i].until == (i + 1 < versions.size() ? versions[i + 1].since : 0));
      for (const Moment& at : {Moment{versions[i].since}, Moment{0, versions[i].since_ms}}) {
        const Result<StatReply> then = machine.stat_at(at);
        REQUIRE(then.ok());
        CHECK(then->info.size == versions[i].info.size);
      }
    }
  }
}

TEST_CASE("moments: the check goes through many events in pages") {
  WrittenMoment machine;
  for (uint32_t i = 0; i <= kEventsMax; ++i) {
    machine.time_ms = machine.by_time.time_ms;
    REQUIRE(machine.write(machine.file, 0, "new") == Code::ok);
  }
  const Result<MomentChecked> first = machine.check({machine.by_entry, "/"});
  REQUIRE(first.ok());
  CHECK(machine.check({machine.by_entry, "/", first->next}).code() == Code::conflict);
}

TEST_CASE("moments: without their events, only the end of a period counts as whole") {
  WrittenMoment machine;
  REQUIRE(machine.make_dir("/later").ok());
  machine.repeat(TrimEvents{machine.index + 1, 1000});
  CHECK(machine.check({machine.by_time}).ok());
  CHECK(machine.check({machine.by_time, "/"}).code() == Code::conflict);
  const Moment end{0, version_period_of(machine.time_ms) * kUnfinishedMsMax - 1};
  CHECK(machine.check({end, "/"}).ok());
}

}  // namespace
}  // namespace dfs
