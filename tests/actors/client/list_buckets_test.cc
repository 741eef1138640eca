#include "actors/client/list_buckets.h"

#include <doctest/doctest.h>

#include "messages/doors/buckets.h"
#include "tests/actors/client/fake_cluster.h"

namespace dfs {
namespace {

// Older heads with the buckets box-10000 to box-12999.
struct ManyBuckets : FakeCluster {
  ManyBuckets() {
    bus.on_sent = [this](const FakeBus::Sent& sent) {
      bus.after(milliseconds(1), [this, sent] { client.receive(answer_to(sent)); });
    };
  }
  Envelope answer_to(const FakeBus::Sent& sent) {
    const Type type = sent.envelope.header.type;
    if (type == Type::GetBucket) return FakeBus::answer(sent, BucketView());
    if (type != Type::List) return FakeBus::answer(sent, Error{Code::unsupported, "not known"});
    const List request = *reply_as<List>(sent.envelope);
    ListReply page;
    for (int number = 10'000; number < 13'000 && !page.more; ++number) {
      ListEntry entry{"box-" + std::to_string(number), {}};
      entry.info.type = FileType::directory;
      page.more = page.entries.size() == request.limit;
      if (!page.more && entry.name > request.after) page.entries.push_back(entry);
    }
    entries_read += page.entries.size();
    return FakeBus::answer(sent, page);
  }
  size_t entries_read = 0;
};

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("a page of buckets reads only one entry more than it has") {
    for (const size_t limit : {size_t{10}, size_t{1000}}) {
      ManyBuckets heads;
      const auto page = heads.run(list_buckets(heads.client, {"/s3", "", "box-10500", limit}));
      REQUIRE(page.ok());
      CHECK(page->entries.size() == limit);
      CHECK(page->more);
      CHECK(heads.entries_read == limit + 1);
    }
  }

  TEST_CASE("a prefix of buckets skips the others, and older heads still tell the publicity") {
    ManyBuckets heads;
    const auto page = heads.run(list_buckets(heads.client, {"/s3", "box-1150", "", 20}));
    REQUIRE(page.ok());
    CHECK(page->entries.size() == 10);
    CHECK(heads.entries_read == 21);
    const auto facts = heads.run(facts_for_listing(heads.client, "/s3", page->entries));
    REQUIRE(facts.ok());
    CHECK(facts->at(9).publicity == "no");
  }
}

}  // namespace dfs
