// The newest events first: the same as from the oldest on, and without reading the older ones.
#include "actors/monitor/history/operations.h"
#include "tests/actors/monitor/counting_table.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

struct BusyCluster : TestMachine {
  // Users 1 and 2 write into their closed homes; user 1 rarely.
  explicit BusyCluster(size_t files) : TestMachine(std::make_unique<ScanCountingTable>()) {
    REQUIRE(tell(ChangeMembers{{}, 0, kFeatureLevel}).ok());
    for (const uint32_t uid : {1u, 2u}) {
      MakeDir home{"/" + std::to_string(uid), false, 0700};
      home.given.set_owner = true;
      home.given.uid = uid;
      REQUIRE(ask(home).ok());
    }
    for (size_t i = 0; i < files; ++i) {
      who = user(i % 97 == 0 ? 1 : 2);
      REQUIRE(put("/" + std::to_string(who->uid) + "/" + std::to_string(i), "x").ok());
    }
    who.reset();
  }

  ActivityPage page(const Requester& reader, const ReadActivity& request) {
    Rows rows(*table);
    Result<ActivityPage> got = read_activity(rows, index, request, reader);
    REQUIRE(got.ok());
    return *got;
  }
  std::vector<LogIndex> backward(const Requester& reader, uint32_t limit) {
    std::vector<LogIndex> entries;
    ReadActivity request{.limit = limit};
    do {
      const ActivityPage got = page(reader, request);
      CHECK(got.events.size() <= limit);
      for (const Event& event : got.events) entries.insert(entries.begin(), event.index);
      REQUIRE(got.next < got.until);
      request.until = got.next;
    } while (request.until != 0);
    return entries;
  }
  std::vector<LogIndex> forward(const Requester& reader) {
    std::vector<LogIndex> entries;
    for (ReadEventsReply got{.events = {}, .more = true}; got.more;) {
      Rows rows(*table);
      got = *read_changes(rows, index, ReadChanges{"/", got.next}, reader);
      for (const Event& event : got.events) entries.push_back(event.index);
    }
    return entries;
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("pages from the newest event on have what a reader gets from the oldest on") {
    BusyCluster test(400);
    REQUIRE(test.tell<Pruned>(TrimEvents{50, 1000}).ok());
    for (const Requester& reader : {superuser(), user(1), user(2)}) {
      const std::vector<LogIndex> all = test.forward(reader);
      CHECK(all.size() >= 4);
      for (const uint32_t limit : {1u, 7u, kActivityMax})
        CHECK(test.backward(reader, limit) == all);
    }
    CHECK(test.backward(user(3), kActivityMax).empty());
  }

  TEST_CASE("the first page of the activity reads few of the older events") {
    BusyCluster test(1000);
    size_t& scanned = static_cast<ScanCountingTable&>(*test.table).scanned;
    scanned = 0;
    const ActivityPage page = test.page(superuser(), {.limit = 10});
    REQUIRE(page.events.size() == 10);
    CHECK(page.events.front().fields.at("path") == "/2/999");
    CHECK(scanned < 50);
  }

  TEST_CASE("only an administrator gets the activity of the cluster itself") {
    BusyCluster test(1);
    REQUIRE(test.tell(BecomeLeader{1}).ok());
    CHECK(test.page(superuser(), {.all = true}).events.at(0).topic == "leader");
    CHECK(test.page(user(1), {.all = true}).events.at(0).topic == "file-committed");
    CHECK(ReadActivity{.limit = kActivityMax + 1}.invalid() != nullptr);
    CHECK(ReadActivity{.limit = 0}.invalid() != nullptr);
  }

  TEST_CASE("the activity goes on below the numbers that a restore has left out") {
    BusyCluster test(1);
    RetentionRow retention = *Rows(*test.table).require<RetentionRow>(keys::retention());
    retention.lost.push_back({test.index, test.index + (LogIndex{1} << 40)});
    Batch batch;
    batch.put(keys::retention(), encode_row(retention));
    REQUIRE(test.table->write(batch, Durability::later).ok());
    test.index = retention.lost[0].before;
    REQUIRE(test.put("/later", "x").ok());
    CHECK(test.page(superuser(), {}).events.size() == 4);
  }
}

}  // namespace dfs
