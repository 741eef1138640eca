#include "actors/monitor/buckets/expiry.h"

#include <doctest/doctest.h>

#include "tests/actors/monitor/buckets/expiring_bucket.h"

namespace dfs {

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

  TEST_CASE("lifecycle: a count without days keeps so many former versions, and the locked ones") {
    ExpiringBucket s3;
    s3.enable_lock();
    const KeyName held = s3.write("a", "0", {.legal_hold = true});
    std::vector<KeyName> versions;
    for (int i = 0; i < 5; ++i) versions.push_back(s3.write("a", "x"));
    s3.set_rule({.former_kept = 2});
    const std::vector<ExpireKey> due = s3.due(s3.time_ms, 0);
    REQUIRE(due.size() == 2);
    // The version of the first command is now among the newest two.
    s3.must(s3.ask(DeleteKey{versions[3]}));
    CHECK(!s3.deletes(due[0]));
    CHECK(s3.deletes(due[1]));
    CHECK(s3.expire_after(100).empty());
    for (const KeyName& kept : {held, versions[1], versions[2], versions[4]}) CHECK(s3.view(kept));
  }

  TEST_CASE("lifecycle: a filter fits each spelling of its tags and its prefix") {
    const KeyFilter filter{"/logs/", {{"app:keep", "a b/\xC3\xBC+"}, {"empty", ""}}};
    for (const char* tags :
         {"app%3Akeep=a%20b%2F%C3%BC%2B&empty=", "empty&app%3akeep=a+b%2f%c3%bc%2b",
          "x=%&app:keep=a b/\xC3\xBC%2B & empty="}) {
      CHECK_MESSAGE(filter.fits_tags(tags), tags);
    }
    for (const char* tags : {"", "app:keep=a+b/%C3%BC%2B",
                             "app:keep=a+b/%C3%BC+&empty=", "app%253Akeep=a+b/%C3%BC%2B&empty="}) {
      CHECK_MESSAGE(!filter.fits_tags(tags), tags);
    }
    CHECK(filter.fits_prefix("logs/a"));
    CHECK(!filter.fits_prefix("logs"));
    CHECK(!KeyFilter{"/"}.fits_prefix("logs/a"));
    CHECK(!KeyFilter{"a+b"}.fits_prefix("a b"));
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
    BucketDocuments stored = s3.must(get_bucket(rows, {s3.bucket}, s3.asker())).documents;
    CHECK(stored.erase(document::kPrincipals) == 1);
    CHECK(stored == change.documents);
    CHECK(s3.must(get_bucket(rows, {s3.bucket}, s3.as(s3.kGuest).asker())).documents.empty());
    s3.must(s3.as(s3.kOwner).ask(ChangeBucket{s3.bucket, BucketAction::remove}));
    s3.must(s3.ask(ChangeBucket{s3.bucket}));
    CHECK(s3.must(get_bucket(rows, {s3.bucket}, s3.asker())).documents.empty());
  }
}

}  // namespace dfs
