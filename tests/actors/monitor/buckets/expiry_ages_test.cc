// From when lifecycle rules count the age of a key and of a former version.
#include <doctest/doctest.h>

#include <functional>

#include "tests/actors/monitor/buckets/expiring_bucket.h"

namespace dfs {
namespace {

// Gives the key in/d/k content that is old, or that looks old.
struct Arrival {
  const char* how;
  std::function<void(ExpiringBucket&)> run;
};

const std::string kOldFile = "/s3/bucket/out/k";
const std::string kArrived = "/s3/bucket/in/d/k";

void write_with_old_time(ExpiringBucket& s3, Edit edit) {
  CommitWrites request{.file = {kRootIno, kArrived}, .edit = edit, .ranges = {{0, 1}}};
  request.content.bytes = "x";
  request.crc32c = crc32c("x");
  request.version = s3.must(s3.stat(kArrived)).version;
  request.then = {ChangeInode{.at = {}, .given = {.set_modified = true, .modified_ns = 1}}};
  s3.must(s3.ask(request));
}

std::vector<Arrival> arrivals() {
  return {
      {"a rename", [](auto& s3) { s3.move(kOldFile, kArrived); }},
      {"an exchange", [](auto& s3) { s3.exchange(kArrived, kOldFile); }},
      {"a link",
       [](ExpiringBucket& s3) {
         s3.must(s3.ask(Remove{kArrived}));
         s3.must(s3.ask(AddName{{kRootIno, kOldFile}, {kRootIno, kArrived}}));
       }},
      {"its directory", [](auto& s3) { s3.exchange(s3.path("out"), s3.path("in/d")); }},
      {"a directory above", [](auto& s3) { s3.exchange("/elsewhere", s3.path("in")); }},
      {"a put with an old time", [](auto& s3) { s3.must(s3.put_given(kArrived, "y", 0644, 1)); }},
      {"a whole copy", [](auto& s3) { s3.must(s3.copy_whole(kOldFile, kArrived)); }},
      {"a write with an old time", [](auto& s3) { write_with_old_time(s3, Edit::write); }},
  };
}

struct BucketWithOldFiles : ExpiringBucket {
  explicit BucketWithOldFiles(uint32_t level, bool has_versions = false) : ExpiringBucket(level) {
    must(ask(SetAttributes{.path = bucket, .set_owner = true, .uid = kAdminUid}));
    must(ask(OpenMount()));
    if (has_versions) keep_versions();
    must(make_dir("/elsewhere/d", true));
    must(put("/elsewhere/d/k", "far"));
    must(make_dir(path("out")));
    must(put(kOldFile, "old"));
    first = write("in/d/k", "x");
    wait(100);
  }
  KeyName first;
};

const BucketMachine::Words kThatKey = {"in/d/k"};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("lifecycle: a key ages from when its content got its name") {
    for (const uint32_t level : {kBucketRulesLevel, kServersLevel}) {
      for (const Arrival& arrival : arrivals()) {
        INFO(std::string(arrival.how), " at level ", level);
        BucketWithOldFiles s3(level);
        s3.set_rule({.filter = {"in/"}, .days = 10});
        const int64_t before_ms = s3.time_ms;
        arrival.run(s3);
        s3.raise_level(kServersLevel);
        CHECK(s3.must(s3.view(s3.name("in/d/k"))).born_ms > before_ms);
        CHECK(s3.expire_after(9).empty());
        CHECK(s3.expire_after(3) == kThatKey);
      }
    }
  }

  TEST_CASE("lifecycle: a former version ages from when another client replaced it") {
    for (const uint32_t level : {kBucketRulesLevel, kServersLevel}) {
      for (const Arrival& arrival : arrivals()) {
        INFO(std::string(arrival.how), " at level ", level);
        BucketWithOldFiles s3(level, true);
        s3.set_rule({.filter = {"in/"}, .former_days = 10});
        arrival.run(s3);
        s3.raise_level(kServersLevel);
        CHECK(s3.expire_after(9).empty());
        CHECK(s3.read(s3.first) == "x");
        CHECK(s3.expire_after(3) == kThatKey);
      }
    }
  }

  TEST_CASE("lifecycle: an undated former version waits for the newer ones") {
    BucketWithOldFiles s3(kBucketRulesLevel, true);
    s3.set_rule({.filter = {"in/"}, .former_days = 10});
    s3.move(kOldFile, kArrived);
    s3.write("in/d/k", "new");
    s3.raise_level(kServersLevel);
    CHECK(s3.expire_after(9).empty());
    CHECK(s3.expire_after(3).size() == 2);
  }

  TEST_CASE("lifecycle: a transition has the ages of an expiry") {
    ExpiringBucket s3;
    s3.as(s3.kOwner).write("out/k", "an object");
    s3.set_rule({.filter = {"in/"}, .transitions = {{.days = 10, .pool = "cold"}}});
    s3.wait(100);
    s3.move(s3.path("out"), s3.path("in"));
    s3.wait(9);
    CHECK(s3.cold_files() == 0);
    s3.wait(3);
    CHECK(s3.cold_files() == 1);
  }

  TEST_CASE("lifecycle: attributes, other names and a rewrite do not make a key younger") {
    BucketWithOldFiles s3(kServersLevel);
    s3.set_rule({.filter = {"in/d/k"}, .days = 10});
    s3.chmod(kArrived, 0600);
    s3.must(s3.ask(ChangeKey{s3.name("in/d/k"), KeyAction::set_tags, "a=b"}));
    s3.must(s3.ask(AddName{{kRootIno, kArrived}, {kRootIno, s3.path("in/d/k2")}}));
    write_with_old_time(s3, Edit::rewrite);
    s3.write("in/d/neighbour", "x");
    CHECK(s3.expire_after(0) == kThatKey);
    CHECK(s3.read(s3.name("in/d/k2")) == "x");
  }

  TEST_CASE("lifecycle: a new modification time counts, but not beyond the call that set it") {
    BucketWithOldFiles s3(kServersLevel);
    s3.set_rule({.filter = {"in/"}, .days = 10});
    REQUIRE(s3.give(kArrived, 0644, (s3.time_ms + 1000 * kDayMs) * 1'000'000) == Code::ok);
    CHECK(s3.expire_after(9).empty());
    CHECK(s3.expire_after(3) == kThatKey);
  }

  TEST_CASE("lifecycle: later changes of its successors do not make a former version younger") {
    ExpiringBucket s3;
    s3.keep_versions();
    s3.set_rule({.former_days = 10});
    s3.write("by-file", "1");
    s3.must(s3.put(s3.path("by-file"), "2"));
    s3.write("by-s3", "1");
    const KeyName second = s3.write("by-s3", "2");
    CHECK(s3.expire_after(9).empty());
    s3.must(s3.put(s3.path("by-file"), "3"));
    s3.write("by-s3", "3");
    s3.must(s3.ask(DeleteKey{second}));
    CHECK(s3.expire_after(3) == BucketMachine::Words{"by-file", "by-s3"});
  }

  TEST_CASE("lifecycle: a version that becomes the latest again begins both ages anew") {
    ExpiringBucket s3;
    s3.keep_versions();
    const KeyName first = s3.write("a", "1");
    const KeyName second = s3.write("a", "2");
    s3.wait(100);
    s3.must(s3.ask(DeleteKey{second}));
    s3.set_rule({.days = 10, .former_days = 10});
    CHECK(s3.expire_after(9).empty());
    s3.must(s3.put(s3.path("a"), "3"));
    CHECK(s3.expire_after(9).empty());
    CHECK(s3.read(first) == "1");
  }

  TEST_CASE("lifecycle: a file that comes back does not take the date of its former version") {
    ExpiringBucket s3;
    s3.keep_versions();
    s3.set_rule({.filter = {"a"}, .former_days = 10});
    s3.write("a", "1");
    s3.must(s3.put(s3.path("b"), "2"));
    s3.exchange(s3.path("a"), s3.path("b"));
    CHECK(s3.expire_after(9).empty());
    s3.exchange(s3.path("a"), s3.path("b"));
    const KeyName returned = s3.name("a", s3.must(s3.view(s3.name("a"))).entry.version);
    s3.write("a", "3");
    CHECK(s3.expire_after(3).size() == 1);
    CHECK(s3.read(returned) == "1");
  }

  TEST_CASE("lifecycle: content that comes back and goes again is kept from its second removal") {
    for (const bool is_copied : {false, true}) {
      ExpiringBucket s3;
      s3.keep_versions();
      s3.set_rule({.filter = {"a"}, .former_days = 10});
      s3.write("a", "1");
      s3.move(s3.path("a"), s3.path("b"));
      for (const int days : {1, 1}) CHECK(s3.expire_after(days).empty());
      if (is_copied) s3.must(s3.copy_whole(s3.path("b"), s3.path("a")));
      if (!is_copied) s3.move(s3.path("b"), s3.path("a"));
      CHECK(s3.expire_after(5).empty());
      const KeyName returned = s3.name("a", s3.must(s3.view(s3.name("a"))).entry.version);
      s3.must(s3.ask(Remove{s3.path("a")}));
      CHECK(s3.expire_after(1).empty());
      CHECK(s3.expire_after(9).size() == 1);
      CHECK(s3.read(returned) == "1");
      CHECK(s3.expire_after(3).size() == 2);  // with the note of the first removal
      CHECK(s3.view(returned).code() == Code::not_found);
    }
  }

  TEST_CASE("lifecycle: what gets its name between the look and the command stays") {
    for (const bool is_former : {false, true}) {
      BucketWithOldFiles s3(kServersLevel, is_former);
      if (is_former) s3.exchange(kArrived, kOldFile);
      s3.set_rule({.filter = {"in/"}, .days = is_former ? 0u : 10u, .former_days = 10});
      s3.wait(20);
      const std::vector<ExpireKey> due = s3.due(s3.time_ms, 0);
      REQUIRE(!due.empty());
      s3.exchange("/elsewhere", s3.path("in"));
      s3.exchange("/elsewhere", s3.path("in"));
      for (const ExpireKey& command : due) CHECK(!s3.deletes(command));
      CHECK(s3.read(s3.first) == "x");
    }
  }
}

}  // namespace dfs
