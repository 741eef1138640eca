// The hourly pass skips a bucket that cannot have work, and no other.
#include <doctest/doctest.h>

#include "tests/actors/monitor/buckets/expiring_bucket.h"

namespace dfs {
namespace {

struct WatchedBucket : ExpiringBucket {
  static constexpr size_t kKeys = 150;
  static constexpr int64_t kHourMs = 3'600'000;

  WatchedBucket() {
    as(kOwner);  // rules act with the rights of the owner
    for (size_t i = 0; i < kKeys; ++i) write("logs/" + std::to_string(i), "x");
  }
  // A pass so many hours later. Returns whether it has read the keys.
  bool lists_after(int64_t hours) {
    time_ms += hours * kHourMs;
    found.clear();
    Rows rows(*table);
    pass = ExpiryPass(pass.take_quiet_buckets());
    return kKeys < rows_read_by([&] {
             while (!pass.has_ended()) {
               for (ExpireKey& each : must(pass.next_page(rows, {time_ms}))) found.push_back(each);
             }
           });
  }

  ExpiryPass pass;
  std::vector<ExpireKey> found;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("lifecycle: new keys wake no rule of ages before the oldest key is due") {
    WatchedBucket s3;
    s3.set_rule({.days = 3});
    CHECK(s3.lists_after(1));
    s3.write("new", "x");
    CHECK_FALSE(s3.lists_after(1));
    CHECK_FALSE(s3.lists_after(48));
    CHECK(s3.lists_after(48));
    CHECK(s3.found.size() >= s3.kKeys);
    CHECK(s3.lists_after(1));  // nobody has carried out the commands
  }

  TEST_CASE("lifecycle: a bucket with versions is quiet only while nothing changes") {
    WatchedBucket s3;
    s3.keep_versions();
    s3.set_rule({.former_kept = 1});
    CHECK(s3.lists_after(1));
    CHECK_FALSE(s3.lists_after(1));
    s3.write("logs/1", "y");
    s3.write("logs/1", "z");
    CHECK(s3.lists_after(1));
    CHECK(s3.found.size() == 1);
  }

  TEST_CASE("lifecycle: a new rule ends the quiet, and so does a week") {
    WatchedBucket s3;
    s3.set_rule({.days = 300});
    CHECK(s3.lists_after(1));
    CHECK_FALSE(s3.lists_after(24 * kRuleTrustDays - 1));
    CHECK(s3.lists_after(1));
    s3.set_rule({.days = 1});
    CHECK(s3.lists_after(1));
    CHECK(s3.found.size() == s3.kKeys);
  }

  TEST_CASE("lifecycle: a pass reads no key outside of its prefix, and none for uploads alone") {
    WatchedBucket s3;
    s3.write("tmp/a", "x");
    s3.set_rule({.filter = {"tmp/"}, .days = 1});
    CHECK_FALSE(s3.lists_after(72));
    CHECK(s3.found.size() == 1);
    s3.must(s3.ask(BeginUpload{s3.name("big")}));
    s3.set_rule({.upload_days = 1});
    CHECK_FALSE(s3.lists_after(72));
    CHECK(s3.found.size() == 1);
  }
}

}  // namespace dfs
