// Tokens, schedules, locks and mounts stay with their directory and their person.
#include "actors/monitor/tree/anchors.h"

#include "actors/accounts/machine/role_stamps.h"
#include "actors/monitor/history/schedules.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "messages/feature_levels.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

// The administrator has the log-in 1. ada has the uid 1000, and owns /d.
struct AnchoredMachine : TestMachine {
  explicit AnchoredMachine(uint32_t level = kFencingLevel) {
    reach(level);
    must_apply(lock::FoundUsers{std::string(32, 'c'), {}, {}, {}});
    must_apply(lock::BeginSession{"admin", index, 1, 86'400'000, ""});
    add_ada();
    make_for(1000, "/d");
  }
  void must_apply(const auto& command) { REQUIRE(apply(command).type != Type::Error); }
  void reach(uint32_t level) { must_apply(ChangeMembers{{Member{1, "", "", ""}}, 1, level}); }
  void add_ada() { must_apply(lock::CreateUser{.user = "ada", .password = {}, .origin = {}}); }
  void hand_to(uint32_t uid, const std::string& path) {
    must_apply(SetAttributes{.path = path, .set_owner = true, .uid = uid});
  }
  void make_for(uint32_t uid, const std::string& path) {
    must_apply(MakeDir{path});
    hand_to(uid, path);
  }
  uint64_t token_for(const std::string& path, ForOthers others = ForOthers::none) {
    must_apply(lock::IssueToken{"admin", "", path, false, index + 1, 86'400'000, 1, {}, 0, others});
    return index;
  }
  bool opens(uint64_t session, const std::string& path) {
    return check_anchor(*table, session, path).ok();
  }
  bool schedule_rests() {
    Rows rows(*table);
    return !list_snapshot_schedules(rows, {}, superuser())->schedules.at(0).trouble.empty();
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("anchors: a token and a schedule serve no other directory and no other owner") {
    for (const uint32_t level : {kServersLevel, kFencingLevel}) {
      AnchoredMachine test(level);
      const uint64_t token = test.token_for("/d");
      const uint64_t of_mount = test.token_for("/d", ForOthers::all);
      test.must_apply(SetSnapshotSchedule{"/d", {1}});
      test.reach(kFencingLevel);
      test.must_apply(Rename{"/d", "/aside"});
      CHECK(test.opens(token, "/d"));
      test.make_for(1000, "/d");
      CHECK_FALSE(test.opens(token, "/d"));
      CHECK_FALSE(test.opens(of_mount, "/d"));
      CHECK(test.schedule_rests());
      test.must_apply(Remove{"/d"});
      CHECK_FALSE(test.opens(token, "/d"));  // it would read the history of the successor
      test.must_apply(Rename{"/aside", "/d"});
      CHECK(test.opens(token, "/d"));
      CHECK_FALSE(test.schedule_rests());
      test.hand_to(1001, "/d");
      CHECK_FALSE(test.opens(token, "/d"));
      CHECK(test.opens(of_mount, "/d"));
      CHECK(test.schedule_rests());
      test.who = user(1001);
      test.must_apply(SetSnapshotSchedule{"/d", {1}});
      CHECK_FALSE(test.schedule_rests());
    }
  }

  TEST_CASE("anchors: an upgrade binds nothing to a successor who came before it") {
    AnchoredMachine test(kServersLevel);
    const uint64_t token = test.token_for("/d");
    test.must_apply(SetSnapshotSchedule{"/d", {1}});
    test.must_apply(FollowSchedule{"/d"});
    test.must_apply(Remove{"/d"});
    test.make_for(1001, "/d");
    CHECK_FALSE(test.opens(token, "/d"));
    test.reach(kFencingLevel);
    CHECK_FALSE(test.opens(token, "/d"));
    CHECK(test.schedule_rests());
  }

  TEST_CASE("anchors: a file may be saved anew, and a directory may come after its token") {
    AnchoredMachine test;
    REQUIRE(test.put("/d/f", "old").ok());
    const uint64_t of_file = test.token_for("/d/f");
    REQUIRE(test.put("/d/saved", "new").ok());
    REQUIRE(test.rename("/d/saved", "/d/f") == Code::ok);
    CHECK(test.opens(of_file, "/d/f"));
    test.must_apply(Remove{"/d/f"});
    test.make_for(0, "/d/f");
    CHECK_FALSE(test.opens(of_file, "/d/f"));
    const uint64_t early = test.token_for("/later");
    test.make_for(0, "/later");
    CHECK(test.opens(early, "/later"));
    test.hand_to(1000, "/later");
    CHECK_FALSE(test.opens(early, "/later"));
    const uint64_t inner = test.token_for("/eve/d");
    test.make_for(1001, "/eve");
    test.must_apply(MakeDir{"/eve/d"});
    CHECK_FALSE(test.opens(inner, "/eve/d"));
  }

  TEST_CASE("anchors: a namesake gets neither the locks nor the mounts of a user") {
    for (const bool renames : {false, true}) {
      AnchoredMachine test;
      lock::TakeLock take;
      take.target.path = "/d";
      take.owner = take.user = "ada";
      test.must_apply(take);
      Requester ada = user(1000);
      ada.user = "ada";
      MountId mount = 0;
      while (mount == 0) {
        test.who = ada;
        mount = test.ask(OpenMount{})->mount;
        test.who.reset();
        test.must_apply(IndexNames{100});
      }
      lock::EditUser edit;
      edit.user = "ada";
      edit.new_name = "eva";
      renames ? test.must_apply(edit) : test.must_apply(lock::DeleteUser{"ada", {}});
      test.add_ada();
      ada.uid = 1001;
      Rows rows(*test.table);
      CHECK(session_of(rows, mount, ada).code() == Code::denied);
      const std::string holder = renames ? "eva" : "ada~1000";
      CHECK(*test.machine.lock().locks().user_of("ada") == holder);
      REQUIRE(test.machine.loaded(*test.table).ok());
      CHECK(*test.machine.lock().locks().user_of("ada") == holder);
      Rows accounts(test.machine.lock_rows());
      CHECK((*lock::stamp_of_user(accounts, 1000) == 0) == renames);
    }
  }
}

}  // namespace dfs
