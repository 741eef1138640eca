// What the owner of a bucket asks besides S3: a quota, and a preview of lifecycle rules.
#include <doctest/doctest.h>

#include "tests/actors/monitor/buckets/expiring_bucket.h"

namespace dfs {
namespace {

struct PreviewedBucket : ExpiringBucket {
  Result<ExpiryPreview> preview(const PreviewExpiry& request) {
    Rows rows(*table);
    return ExpiryPass::preview(rows, request, asker(), {time_ms});
  }
  PreviewExpiry request_for(LifecycleRule rule, uint32_t days) const {
    rule.enabled = true;
    return {bucket, {encode(Lifecycle{{rule}})}, days};
  }
  Words previewed(const LifecycleRule& rule, uint32_t days) {
    Words all;
    PreviewExpiry request = request_for(rule, days);
    for (bool more = true; more;) {
      const ExpiryPreview page = must(preview(request));
      CHECK(page.judged <= ExpiryPass::kPageEntries);
      for (const KeyEntry& entry : page.due) all.push_back(entry.key);
      more = page.more;
      request.place = page.next;
    }
    return all;
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("a preview names what a pass then deletes, also across pages") {
    PreviewedBucket m;
    m.keep_versions();
    m.as(m.kOwner);
    for (int i = 0; i < 140; ++i) m.write("logs/many", "v");
    m.write("logs/one", "v");
    m.write("other", "v");
    m.must(m.ask(BeginUpload{m.name("logs/upload")}));
    const LifecycleRule rule{
        .filter = {"/logs/"}, .days = 3, .former_days = 3, .former_kept = 130, .upload_days = 3};
    CHECK(m.previewed(rule, 0).empty());
    const auto foreseen = m.previewed(rule, 5);
    CHECK(foreseen.size() == 1 + 9 + 1 + 1);
    m.set_rule(rule);
    BucketMachine::Words due;
    for (const ExpireKey& command : m.due(m.time_ms, 5)) due.push_back(command.key);
    CHECK(due == foreseen);
  }

  TEST_CASE("a preview is for the owner, and tells no name in a closed directory") {
    PreviewedBucket m;
    const PreviewExpiry request = m.request_for({.days = 1}, 5);
    m.write("closed/secret", "v");
    m.chmod(m.path("closed"), 0700);
    m.must(m.ask(SetAttributes{.path = m.path("closed"), .set_owner = true, .uid = m.kGuest}));
    m.chmod(m.bucket, 0755);
    CHECK(m.preview(request).ok());
    for (const uint32_t uid : {m.kGuest, m.kOwner}) {
      m.as(uid);
      CHECK(m.preview(request).code() == Code::denied);
    }
    CHECK(m.request_for({}, kPreviewDaysMax).invalid() == nullptr);
    CHECK(m.request_for({}, kPreviewDaysMax + 1).invalid() != nullptr);
  }

  TEST_CASE("an owner changes their own quota of a bucket, but not that of an administrator") {
    BucketMachine m(kServersLevel);
    m.chmod(m.bucket, 0777);
    const SetBucketQuota small{m.bucket, 2};
    CHECK(m.as(m.kGuest).ask(small).code() == Code::denied);
    CHECK(m.as(m.kOwner, m.path("in")).ask(small).code() == Code::denied);
    m.must(m.as(m.kOwner).ask(small));
    CHECK(m.ask(m.put_of("a", "abc")).code() == Code::over_quota);
    m.must(m.ask(SetBucketQuota{m.bucket}));
    m.write("a", "abc");
    m.must(m.ask(MakeDir{m.path("inner")}));
    CHECK(m.ask(SetBucketQuota{m.path("inner"), 2}).code() == Code::denied);
    m.must(m.ask(small));
    m.who.reset();
    m.must(m.ask(SetQuota{m.bucket, 0, false, true, 100}));
    CHECK(m.as(m.kOwner).ask(small).code() == Code::denied);
    CHECK(m.ask(SetBucketQuota{m.bucket}).code() == Code::denied);
  }

  TEST_CASE("owners leave quotas for each other, and for administrators") {
    BucketMachine m(kServersLevel);
    constexpr size_t kLeft = 100;
    TreeRow tree = m.tree();
    tree.quotas = kQuotasOfOwnersMax - kLeft;
    Batch others;
    others.put(keys::tree(), encode_row(tree));
    REQUIRE(m.table->write(others, Durability::later).ok());
    size_t all = 0;
    for (uint32_t uid = 1; uid < 10; ++uid) {
      for (m.as(uid);; ++all) {
        const std::string bucket = "/s3/b-" + std::to_string(uid) + "-" + std::to_string(all);
        m.must(m.ask(ChangeBucket{bucket}));
        const Code code = m.ask(SetBucketQuota{bucket, 1}).code();
        if (code == Code::too_large) break;
        REQUIRE(code == Code::ok);
      }
      if (uid == 1) CHECK(all == kLeft * 3 / 4);
    }
    CHECK(all == kLeft);
    m.who.reset();
    CHECK(m.ask(SetBucketQuota{m.bucket, 1}).ok());
  }
}

}  // namespace dfs
