// Where lifecycle rules act, and what they leave.
#include <doctest/doctest.h>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/tree/former_homes.h"
#include "tests/actors/monitor/buckets/expiring_bucket.h"

namespace dfs {
namespace {

struct RuledBucket : ExpiringBucket {
  explicit RuledBucket(uint32_t level = kServersLevel) : ExpiringBucket(level) {
    must(make_dir("/archive"));
    must(ask(ChangeBucket{"/s3/other"}));
    write("k", "an object");
    set_rule({.days = 10, .transitions = {{.days = 1, .pool = "cold"}}});
  }
  void give_away(const std::string& at, uint32_t uid, uint32_t gid, uint32_t mode) {
    must(ask(SetAttributes{at, false, {}, true, mode, true, uid, true, gid}));
  }
  void add_user(uint32_t uid, std::vector<uint32_t> groups) {
    lock::UserRow user;
    user.uid = user.gid = uid;
    user.groups = std::move(groups);
    Batch batch;
    batch.put(kLockRows + lock::keys::uid(uid), encode(lock::UidRow{"ada"}));
    batch.put(kLockRows + lock::keys::user("ada"), encode(user));
    REQUIRE(table->write(batch, Durability::later).ok());
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("lifecycle: a directory that is no bucket any more obeys no rule") {
    const std::pair<const char*, const char*> moves[] = {{"/s3/bucket", "/archive/bucket"},
                                                         {"/s3/bucket", "/s3/other/bucket"},
                                                         {"/s3/bucket", "/s3/No_Bucket"},
                                                         {"/s3", "/old"}};
    for (const uint32_t level : {kBucketRulesLevel, kServersLevel}) {
      for (const auto& move : moves) {
        INFO(std::string(move.second), " at level ", level);
        RuledBucket s3(level);
        s3.move(move.first, move.second);
        s3.raise_level(kServersLevel);
        s3.wait(5);
        CHECK(s3.cold_files() == 0);
        CHECK(s3.due(s3.time_ms, 100).empty());
        s3.move(move.second, move.first);
        CHECK(!s3.has_rule(s3.bucket));
        CHECK(sim::count_rows(*s3.table, {keys::kBucket}) == 0);
      }
    }
  }

  TEST_CASE("lifecycle: a bucket keeps its rules under another name, in any directory of buckets") {
    for (const uint32_t level : {kBucketRulesLevel, kServersLevel}) {
      for (const std::string root : {"/s3", "/buckets"}) {
        ExpiringBucket s3(level);
        s3.must(s3.ask(ChangeBucket{root + "/first"}));
        s3.must(s3.put(root + "/first/k", "x"));
        s3.set_rule({.days = 10}, root + "/first");
        s3.raise_level(kServersLevel);
        CHECK(s3.due(s3.time_ms, 12).size() == 1);
        s3.wait(100);
        s3.move(root + "/first", root + "/second");
        const ChangeBucket versions{
            root + "/second", BucketAction::set_versioning, {Versioning::enabled}};
        s3.must(s3.ask(versions));
        CHECK(s3.expire_after(9).empty());
        CHECK(s3.expire_after(3).size() == 1);
      }
    }
  }

  TEST_CASE("lifecycle: an exchange leaves no rule on the wrong directory") {
    for (const bool bucket_first : {false, true}) {
      RuledBucket s3;
      s3.must(s3.put("/archive/k", "x"));
      bucket_first ? s3.exchange(s3.bucket, "/archive") : s3.exchange("/archive", s3.bucket);
      CHECK(sim::count_rows(*s3.table, {keys::kBucket}) == 0);
    }
    RuledBucket s3;
    s3.exchange(s3.bucket, "/s3/other");
    CHECK(!s3.has_rule(s3.bucket));
    CHECK(s3.has_rule("/s3/other"));
  }

  TEST_CASE("lifecycle: a bucket that leaves between the look and the command loses nothing") {
    RuledBucket s3;
    const ExpireKey command = s3.due(s3.time_ms, 12).at(0);
    s3.move(s3.bucket, "/archive/bucket");
    CHECK(!s3.deletes(command));
    s3.move("/archive/bucket", s3.bucket);
    CHECK(!s3.deletes(command));
  }

  TEST_CASE("lifecycle: a rule neither deletes nor moves what its owner may not list or remove") {
    constexpr uint32_t kStaff = 50;
    struct Case {
      uint32_t gid;
      uint32_t mode;
      size_t acts;
    };
    // The bucket has a group that its owner is not in. The owner is in kStaff.
    for (const Case each : {Case{9, 0777, 1}, Case{9, 0755, 0}, Case{9, 0733, 0}, Case{9, 01777, 0},
                            Case{7, 0770, 0}, Case{kStaff, 0770, 0}, Case{kStaff, 0707, 0}}) {
      INFO("group ", each.gid, ", mode ", each.mode);
      RuledBucket s3;
      s3.add_user(s3.kOwner, {kStaff});
      s3.give_away(s3.bucket, s3.kOwner, 7, 0700);
      s3.must(s3.make_dir(s3.path("d")));
      s3.move(s3.path("k"), s3.path("d/k"));
      s3.give_away(s3.path("d"), s3.kGuest, each.gid, each.mode);
      s3.wait(5);
      CHECK(s3.cold_files() == each.acts);
      CHECK(s3.expire_after(10).size() == each.acts);
    }
  }

  TEST_CASE("lifecycle: a rule rests while its owner cannot reach the bucket") {
    RuledBucket s3;
    s3.must(s3.ask(BeginUpload{s3.name("u")}));
    s3.set_rule({.days = 1, .upload_days = 1});
    const std::vector<ExpireKey> due = s3.due(s3.time_ms, 3);
    REQUIRE(due.size() == 2);
    s3.chmod("/s3", 0700);
    CHECK(s3.due(s3.time_ms, 3).empty());
    for (const ExpireKey& command : due) CHECK(!s3.deletes(command));
    s3.chmod("/s3", 0755);
    CHECK(s3.expire_after(3).size() == 2);
  }

  TEST_CASE("lifecycle: a rule removes only the directories that puts have made on their way") {
    ExpiringBucket s3(0);
    s3.as(s3.kOwner).must(s3.make_dir(s3.path("old")));
    s3.who.reset();
    s3.raise_level(kServersLevel);
    s3.as(s3.kOwner).must(s3.make_dir(s3.path("made")));
    s3.must(s3.make_dir(s3.path("made-and-put")));
    for (const char* key : {"made-and-put/", "put/", "way/put/"}) s3.write(key, "");
    for (const char* key : {"made/k", "old/k", "put/k", "prefix/deep/k"}) s3.write(key, "x");
    s3.set_rule({.days = 1});
    CHECK(s3.expire_after(3).size() == 4);
    CHECK(s3.expire_after(3).empty());
    CHECK(s3.all_keys() ==
          BucketMachine::Words{"made-and-put/", "made/", "old/", "put/", "way/put/"});
  }
}

}  // namespace dfs
