#include <doctest/doctest.h>

#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {

TEST_SUITE("monitor") {
  TEST_CASE("a page of buckets tells their use to the owner, and little to others") {
    BucketMachine m(kServersLevel);
    m.as(m.kOwner).write("a/b", "12345");
    const std::string name = m.bucket.substr(m.bucket.rfind('/') + 1);
    const auto describe = [&](const BucketMachine::Words& names) {
      Rows rows(*m.table);
      return describe_buckets(rows, {kBucketsRoot, names}, m.asker());
    };
    const auto own = m.must(describe({name, "missing"})).buckets;
    CHECK(own.at(0).publicity == "no");
    CHECK(own.at(0).use.objects == 1);
    CHECK(own.at(0).use.bytes == 5);
    CHECK(!own.at(1).may_enter);
    CHECK(describe({name + "/a"}).code() == Code::bad_name);

    m.as(m.kGuest);
    const BucketFacts foreign = m.must(describe({name})).buckets.at(0);
    CHECK(!foreign.may_enter);
    CHECK(!foreign.use.known);
    CHECK(foreign.publicity == "unknown");
    m.as(m.kOwner, "/elsewhere");
    CHECK(describe({name}).code() == Code::denied);
  }

  TEST_CASE("one question describes at most 250 buckets") {
    DescribeBuckets request{"/", BucketMachine::Words(kDescribedBucketsMax, "box")};
    CHECK(request.invalid() == nullptr);
    request.names.emplace_back("box");
    CHECK(request.invalid() != nullptr);
  }
}

}  // namespace dfs
