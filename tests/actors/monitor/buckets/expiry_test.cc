#include "actors/monitor/buckets/expiry.h"

#include <doctest/doctest.h>

#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

struct ExpiringBucket : BucketMachine {
  ExpiringBucket() { raise_level(kBucketRulesLevel); }
  void set_rule(LifecycleRule rule) {
    rule.enabled = true;
    const BucketDocuments documents = {{document::kLifecycle, encode(Lifecycle{{rule}})}};
    must(ask(ChangeBucket{bucket, BucketAction::set_documents, {}, documents}));
  }
  // What a pass finds so many days after `from_ms`.
  std::vector<ExpireKey> due(int64_t from_ms, int64_t days) {
    std::vector<ExpireKey> all;
    Rows rows(*table);
    for (ExpiryPass pass; !pass.has_ended();) {
      const auto page = must(pass.next_page(rows, {from_ms + days * kDayMs}));
      CHECK(page.size() <= ExpiryPass::kPageEntries);
      all.insert(all.end(), page.begin(), page.end());
    }
    return all;
  }
  int64_t time_of(const KeyName& key) { return must(view(key)).entry.modified_ms; }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE(
      "lifecycle: a key that changed since the look stays, and so does one without its rule") {
    ExpiringBucket s3;
    s3.as(s3.kOwner).write("a", "old");
    s3.write("b", "old");
    const int64_t born_ms = s3.time_of(s3.write("c", "old"));
    s3.set_rule({.days = 3});
    CHECK(s3.due(born_ms, 2).empty());
    const std::vector<ExpireKey> due = s3.due(born_ms, 4);
    REQUIRE(due.size() == 3);
    s3.write("a", "new");
    s3.must(s3.tell<KeyChanged>(due[0]));
    s3.must(s3.tell<KeyChanged>(due[1]));
    s3.set_rule({.days = 30});
    s3.must(s3.tell<KeyChanged>(due[2]));
    CHECK(s3.read(s3.name("a")) == "new");
    CHECK(s3.view(s3.name("b")).code() == Code::not_found);
    CHECK(s3.read(s3.name("c")) == "old");
  }

  TEST_CASE("lifecycle: the newest former versions stay, also across pages") {
    constexpr uint32_t kKept = ExpiryPass::kPageEntries + 2;
    ExpiringBucket s3;
    REQUIRE(s3.as(s3.kOwner).set_versioning(Versioning::enabled) == Code::ok);
    std::vector<KeyName> versions;
    for (uint32_t i = 0; i < kKept + 3; ++i) versions.push_back(s3.write("a", "x"));
    s3.set_rule({.former_days = 1, .former_kept = kKept});
    const std::vector<ExpireKey> due = s3.due(s3.time_of(versions.back()), 2);
    REQUIRE(due.size() == 2);
    CHECK(due[0].version == versions[1].version);
    CHECK(due[1].version == versions[0].version);
  }

  TEST_CASE("lifecycle: the age of a removed file counts from the pass that finds it") {
    ExpiringBucket s3;
    REQUIRE(s3.as(s3.kOwner).set_versioning(Versioning::enabled) == Code::ok);
    const KeyName first = s3.write("a", "x");
    s3.set_rule({.former_days = 1});
    s3.must(s3.ask(Remove{s3.path("a")}));
    const std::vector<ExpireKey> due = s3.due(s3.time_of(first), 100);
    REQUIRE(due.size() == 1);
    s3.must(s3.tell<KeyChanged>(due[0]));
    CHECK(s3.read(first) == "x");
    CHECK(s3.due(s3.time_of(first), 100).at(0).version == first.version);
  }

  TEST_CASE("only the owner changes the documents of a bucket, and they end with it") {
    ExpiringBucket s3;
    const ChangeBucket change{
        s3.bucket, BucketAction::set_documents, {}, {{document::kPolicy, "{}"}}};
    s3.chmod(s3.bucket, 0777);
    CHECK(s3.as(s3.kGuest).ask(change).code() == Code::denied);
    CHECK(s3.as(s3.kOwner, s3.bucket).ask(change).code() == Code::denied);
    s3.must(s3.as(s3.kOwner).ask(change));
    REQUIRE(s3.set_versioning(Versioning::enabled) == Code::ok);
    Rows rows(*s3.table);
    CHECK(s3.must(get_bucket(rows, {s3.bucket}, s3.asker())).documents == change.documents);
    CHECK(s3.must(get_bucket(rows, {s3.bucket}, s3.as(s3.kGuest).asker())).documents.empty());
    s3.must(s3.as(s3.kOwner).ask(ChangeBucket{s3.bucket, BucketAction::remove}));
    s3.must(s3.ask(ChangeBucket{s3.bucket}));
    CHECK(s3.must(get_bucket(rows, {s3.bucket}, s3.asker())).documents.empty());
  }
}

}  // namespace dfs
