#include "actors/gateway/bucket_census.h"

#include <doctest/doctest.h>

#include "messages/doors/buckets.h"
#include "messages/doors/tree_sizes.h"
#include "tests/actors/client/fake_cluster.h"

namespace dfs::gateway {
namespace {

// The bucket has two objects with 30 bytes, and one part of an upload.
BucketCensus::Size census_after(const Result<TreeSizes>& told) {
  BucketCensus census("/s3");
  FakeCluster cluster;
  REQUIRE(cluster.put(pattern(10), {}, "/s3/box/a").ok());
  REQUIRE(cluster.put(pattern(20), {}, "/s3/box/d/b").ok());
  REQUIRE(cluster.put(pattern(40), {}, std::string("/s3/box/") + kUploadsDirectory + "/1").ok());
  cluster.bus.on_sent = [&, others = cluster.bus.on_sent](const FakeBus::Sent& sent) {
    if (sent.envelope.header.type != Type::GetTreeSizes) return others(sent);
    cluster.bus.after(milliseconds(1), [&, sent] {
      cluster.client.receive(told ? FakeBus::answer(sent, *told)
                                  : FakeBus::answer(sent, told.error()));
    });
  };
  cluster.client.scope().spawn(census.refresh(cluster.client));
  cluster.bus.advance(seconds(1));
  REQUIRE(census.sizes().size() == 1);
  return census.sizes().at("box");
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("census: the size of a bucket comes from the heads, less its unfinished uploads") {
    const BucketCensus::Size size = census_after(TreeSizes{{{true, 7, 700}, {true, 2, 50}}, {}});
    CHECK(size.objects == 5);
    CHECK(size.bytes == 650);
  }

  TEST_CASE("census: it walks a bucket if the heads are too old, or still count") {
    const Result<TreeSizes> too_old = Error{Code::unsupported, "not understood"};
    const Result<TreeSizes> counting = TreeSizes{{TreeSize(), TreeSize()}, {}};
    for (const Result<TreeSizes>* told : {&too_old, &counting}) {
      const BucketCensus::Size size = census_after(*told);
      CHECK(size.objects == 2);
      CHECK(size.bytes == 30);
    }
  }
}

}  // namespace dfs::gateway
