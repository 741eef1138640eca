// Former versions in quotas.
#include <doctest/doctest.h>

#include <random>

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/tree/quotas.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

// The owner, the bucket and the directory above it get the same quota.
struct CountedBucket : BucketMachine {
  explicit CountedBucket(uint32_t made_at = kBucketRulesLevel) : BucketMachine(made_at) {
    raise_level(kBucketRulesLevel);
    REQUIRE(set_versioning(Versioning::enabled) == Code::ok);
    as(kOwner);
  }
  void limit(uint64_t bytes) {
    who.reset();
    for (const std::string& at : {bucket, std::string(kBucketsRoot), std::string()}) {
      must(ask(SetQuota{at, at.empty() ? kOwner : 0, false, true, bytes}));
    }
    while (sim::count_rows(*table, {keys::kUncounted}) > 0) must(tell<Pruned>(CountQuotas()));
    as(kOwner);
  }
  void check_used(uint64_t bytes, uint64_t files) {
    Rows rows(*table);
    const QuotaList list = must(list_quotas(rows, ListQuotas(), superuser()));
    REQUIRE(list.quotas.size() == 3);
    for (const QuotaView& quota : list.quotas) {
      CHECK(quota.bytes_used == bytes);
      CHECK(quota.files_used == files + (quota.path == bucket ? 0 : 1));
    }
    REQUIRE(sim::audit(*table) == "");
  }
  std::vector<KeyEntry> versions() { return pages({bucket, Listed::versions}); }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("former versions fill the quotas of a new bucket, and not those of an old one") {
    for (const bool is_new : {true, false}) {
      CountedBucket s3(is_new ? kBucketRulesLevel : kBucketRulesLevel - 1);
      s3.limit(10);
      const KeyName first = s3.write("a", "1234");
      s3.write("a", "12345");
      s3.check_used(is_new ? 9 : 5, is_new ? 2 : 1);
      CHECK(s3.ask(s3.put_of("a", "12")).code() == (is_new ? Code::over_quota : Code::ok));
      s3.must(s3.ask(DeleteKey{first}));
      s3.check_used(is_new ? 5 : 2, 1);
    }
  }

  TEST_CASE("a directory that a put has made counts versions when it becomes a bucket") {
    CountedBucket s3;
    s3.write("inner/a", "1234");
    const std::string inner = s3.path("inner");
    s3.who.reset();
    s3.must(s3.ask(ChangeBucket{inner, BucketAction::set_versioning, {Versioning::enabled}}));
    s3.limit(100);
    s3.must(s3.ask(DeleteKey{{inner, "a"}}));
    s3.check_used(4, 2);
  }

  TEST_CASE("a full quota stops no delete and no expiry") {
    CountedBucket s3;
    s3.write("d/restored", "1234");
    const KeyName marker =
        s3.name("d/restored", s3.must(s3.ask(DeleteKey{s3.name("d/restored")})).entry.version);
    for (const std::string key : {"deleted", "expired"}) {
      s3.write(key, "12345");
      s3.must(s3.ask(s3.content(key, "12")));  // another client writes the file
    }
    s3.limit(1);
    s3.check_used(8, 3);
    CHECK(s3.erase("deleted") == Code::ok);
    CHECK(s3.ask(DeleteKey{marker}).ok());
    s3.check_used(13, 5);
    const LifecycleRule rule{.enabled = true, .days = 1};
    s3.must(s3.ask(ChangeBucket{s3.bucket,
                                BucketAction::set_documents,
                                {},
                                {{document::kLifecycle, encode(Lifecycle{{rule}})}}}));
    const LifecycleClock later{s3.versions().back().modified_ms + 3 * s3.kDayMs};
    Rows rows(*s3.table);
    const std::vector<ExpireKey> due = s3.must(ExpiryPass().next_page(rows, later));
    for (const ExpireKey& command : due) s3.must(s3.tell<KeyChanged>(command));
    CHECK(s3.all_keys().empty());
    s3.check_used(18, 5);
  }

  TEST_CASE("a pass of the leader counts the versions that other clients have overtaken") {
    CountedBucket s3;
    s3.write("removed", "1234");
    s3.write("replaced", "12345");
    s3.limit(5);
    s3.must(s3.ask(Remove{s3.path("removed")}));
    s3.must(s3.ask(s3.content("replaced", "1")));
    const std::vector<KeyEntry> before = s3.versions();
    for (const size_t commands : {2u, 0u}) {
      Rows rows(*s3.table);
      const std::vector<ExpireKey> due = s3.must(ExpiryPass().next_page(rows, {}));
      CHECK(due.size() == commands);
      for (const ExpireKey& command : due) s3.must(s3.tell<KeyChanged>(command));
      s3.check_used(10, 3);
    }
    CHECK(encode(KeyList{s3.versions()}) == encode(KeyList{before}));
  }

  TEST_CASE("quotas count what a listing of versions shows, whenever they were set") {
    for (uint32_t seed = 0; seed < 6; ++seed) {
      CountedBucket s3;
      std::mt19937 random(seed);
      for (uint32_t step = 0; step < 50; ++step) {
        if (step == seed * 8) s3.limit(1000);
        const std::string key(1, "ab"[random() % 2]);
        const std::string bytes(random() % 7, 'x');
        const std::vector<KeyEntry> all = s3.versions();
        const uint32_t choice = random() % 8;
        if (choice == 0) {
          s3.set_versioning(random() % 2 == 0 ? Versioning::enabled : Versioning::suspended);
        } else if (choice == 1) {
          s3.erase(key);
        } else if (choice <= 3 && !all.empty()) {
          const KeyEntry& entry = all[random() % all.size()];
          s3.must(s3.ask(DeleteKey{s3.name(entry.key, entry.version)}));
        } else if (choice == 4) {
          s3.must(s3.ask(s3.content(key, bytes)));
          s3.must(s3.ask(ChangeKey{s3.name(key), KeyAction::set_tags, "a=b"}));
        } else {
          s3.write(key, bytes);
        }
        if (step < seed * 8) continue;
        uint64_t size = 0;
        uint64_t count = 0;
        for (const KeyEntry& entry : s3.versions()) {
          size += entry.size;
          count += entry.kind == KeyKind::object ? 1 : 0;
        }
        s3.check_used(size, count);
      }
    }
  }
}

}  // namespace dfs
