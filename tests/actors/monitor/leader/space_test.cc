// What takes the nodes' space, what is told of it, and how it comes back by itself.
#include "messages/cluster/space.h"

#include "actors/monitor/history/space_count.h"
#include "actors/monitor/rows/tally_rows.h"
#include "messages/encoding/crc32c.h"
#include "messages/reclaim.h"
#include "tests/actors/monitor/past_walk.h"
#include "tests/actors/monitor/storages.h"

using namespace dfs;

namespace {

SpaceReport count(Table& table, size_t rows) {
  SpaceCount counting(table);
  for (int steps = 0; steps < 100'000; ++steps) {
    const auto done = counting.go_on(rows);
    REQUIRE(done.ok());
    if (*done) return counting.report();
  }
  FAIL("it does not end");
  return {};
}

// Asks, and lets time pass until the count is there.
template <Request R>
Result<typename R::Reply> ask_slowly(TestStorages& test, const R& request) {
  test.tell(request);
  for (int i = 0; i < 200; ++i) {
    test.bus.advance(20ms);
    for (const auto& sent : test.bus.take_sent()) {
      if (sent.envelope.header.request == test.last_request && sent.link == kPeer) {
        return reply_as<typename R::Reply>(sent.envelope);
      }
    }
  }
  return Error{Code::timeout, "the monitor said nothing", {}, 0};
}

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("the verdicts tell a node that it was down, and may have missed news") {
  TestStorages test;
  test.join_all(3);
  const auto stamp = [&](NodeId node) { return test.ask(JudgeBlocks{node, {}})->news_stamp; };
  test.run(3s);
  const std::vector<uint64_t> before = {stamp(1), stamp(2)};
  test.nodes[2].beats = false;
  test.run(5s);
  test.nodes[2].beats = true;
  test.run(2s);
  test.restart();
  test.run(3s);
  CHECK(stamp(1) == before[0]);
  CHECK(stamp(2) != before[1]);
}

TEST_CASE("who needs the content is counted, each object once, in steps of any size") {
  Past machine;
  ObjectId next = machine.tell<ObjectRange>(ReserveObjects{100})->first;
  const auto commit = [&](const std::string& path, uint64_t blocks) {
    CommitFile request;
    request.path = path;
    request.size = blocks * kBlockBytesMin;
    request.layout = Layout{next++, kBlockBytesMin, {0}, {}};
    request.writes.push_back({0, machine.group(0).epoch, {1}});
    REQUIRE(machine.ask(request).ok());
  };
  REQUIRE(machine.make_dir("/films/new", true).ok());
  REQUIRE(machine.make_dir("/lists").ok());
  commit("/films/new/a", 10);
  commit("/films/b", 1);
  commit("/lists/l", 3);
  REQUIRE(machine.ask(CreateSnapshot{"monday", "/lists"}).ok());
  commit("/lists/l", 2);
  commit("/lists/l", 1);
  REQUIRE(machine.copy("/films/b", "/copy").ok());
  REQUIRE(machine.remove("/films/b") == Code::ok);
  for (const size_t rows : {1, 3, 1000}) {
    const SpaceReport report = count(*machine.table, rows);
    CHECK(report.files == 12 * kBlockBytesMin);
    CHECK(report.former == 2 * kBlockBytesMin);
    CHECK(report.snapshots == 3 * kBlockBytesMin);
    REQUIRE(report.largest_snapshots.size() == 1);
    CHECK(report.largest_snapshots[0].name == "monday");
    REQUIRE(report.largest_directories.size() == 2);
    CHECK(report.largest_directories[0].name == "/films/new");
    CHECK(report.largest_directories[0].bytes == 10 * kBlockBytesMin);
    CHECK(report.largest_directories[1].name == "/lists");
  }
}

TEST_CASE("small files count apart from what the nodes have") {
  Past machine;
  const auto commit = [&](const std::string& path, size_t bytes) {
    CommitFile request;
    request.path = path;
    request.size = bytes;
    request.content.bytes = std::string(bytes, 'x');
    request.crc32c = crc32c(request.content.bytes);
    REQUIRE(machine.ask(request).ok());
  };
  REQUIRE(machine.make_dir("/notes").ok());
  commit("/notes/a", 100);
  REQUIRE(machine.ask(CreateSnapshot{"monday", "/notes"}).ok());
  commit("/notes/a", 20);
  commit("/notes/a", 3);
  for (const size_t rows : {1, 1000}) {
    const SpaceReport report = count(*machine.table, rows);
    CHECK(report.small_files == 3);
    CHECK(report.small_former == 20);
    CHECK(report.small_snapshots == 100);
    CHECK(report.files + report.former + report.snapshots == 0);
  }
}

TEST_CASE("a writer for whom there is no room is told what would make some, the largest first") {
  TestStorages test;
  test.settings.yield_percent = 0;
  test.join_all(2);
  test.use_all("/f");
  test.use_all("/f");
  REQUIRE(test.ask(MakeDir{"/films", false}).ok());
  test.use_all("/films/a");
  test.use_all("/films/b");
  for (const NodeId node : {1, 2}) test.nodes[node].full = true;
  test.run(1s);
  const auto planned = ask_slowly(test, plan_of("/g", 1));
  CHECK(planned.code() == Code::no_space);
  const std::string text = planned.error().text;
  const size_t films = text.find("/films holds 16 MiB");
  const size_t former = text.find("former versions and removed files hold 8.0 MiB");
  CAPTURE(text);
  REQUIRE(films != std::string::npos);
  REQUIRE(former != std::string::npos);
  CHECK(films < former);
  CHECK(text.find("dfsctl history forget") != std::string::npos);
  CHECK(text.find("more storage nodes") != std::string::npos);
}

TEST_CASE("when space falls short the oldest former versions go first, and nothing above that") {
  MonitorSettings settings = TestStorages::small();
  settings.yield_percent = 10;
  TestStorages test(settings);
  test.join_all(2);
  for (int i = 0; i < 3; ++i) test.use_all("/f");
  for (const NodeId node : {1, 2}) test.nodes[node].used = 890'000;
  test.run(5s);
  CHECK(test.events("history-yielded").empty());
  for (const NodeId node : {1, 2}) test.nodes[node].used = 910'000;
  test.run(5s);
  const auto told = test.events("history-yielded");
  REQUIRE(told.size() == 1);
  CHECK(told[0].fields.at("versions") == "1");
  CHECK(told[0].fields.at("free_percent") == "9");
  // The nodes have a while to free the blocks before more goes.
  test.run(15s);
  CHECK(test.events("history-yielded").size() == 2);
  test.run(30s);
  CHECK(test.events("history-yielded").size() == 2);
}

TEST_CASE("a writer is told to wait for room that is being made, and only as long as that is so") {
  MonitorSettings settings = TestStorages::small();
  settings.yield_percent = 10;
  TestStorages test(settings);
  test.join_all(2);
  for (int i = 0; i < 3; ++i) test.use_all("/f");
  for (const NodeId node : {1, 2}) {
    test.nodes[node].used = 910'000;
    test.nodes[node].full = true;
  }
  test.run(2s);
  REQUIRE(test.events("history-yielded").size() == 1);
  // Some blocks are gone, and the nodes have not noticed yet that they can take others.
  for (const NodeId node : {1, 2}) test.nodes[node].used = 800'000;
  test.run(1s);
  const auto early = ask_slowly(test, plan_of("/g", 1));
  REQUIRE(early.code() == Code::no_space);
  CHECK(early.error().cause.contains("makes_room"));
  CHECK(early.error().retry_after_ms > 0);
  test.run(30s);
  const auto late = ask_slowly(test, plan_of("/g", 1));
  REQUIRE(late.code() == Code::no_space);
  CHECK_FALSE(late.error().cause.contains("makes_room"));
}

TEST_CASE("a head that stops refuses those who wait for a count of space") {
  TestStorages test;
  Batch batch;  // more rows than are counted at once, and no tallies
  batch.erase(keys::kTotals);
  for (Ino ino = 1000; ino < 3000; ++ino) batch.put(keys::inode(ino), encode_row(InodeRow()));
  REQUIRE(test.table.write(batch, Durability::later).ok());
  test.tell(GetSpace());
  const auto is_reply = [&](const auto& each) {
    return each.envelope.header.request == test.last_request && each.link == kPeer;
  };
  auto sent = test.bus.take_sent();
  CHECK(std::none_of(sent.begin(), sent.end(), is_reply));
  test.monitor->stop([] {});
  sent = test.bus.take_sent();
  const auto refusal = std::find_if(sent.begin(), sent.end(), is_reply);
  REQUIRE(refusal != sent.end());
  CHECK(reply_as<SpaceReport>(refusal->envelope).code() == Code::stopping);
}

TEST_CASE("nodes are told at once which objects died") {
  TestStorages test;
  test.join_all(2);
  test.use_all("/f");
  test.use_all("/f");
  REQUIRE(test.ask(ForgetHistory{"/f", {}}).ok());
  test.run(3s);
  CHECK(test.freed.size() == 2);
  for (const auto& [node, objects] : test.freed) {
    REQUIRE(objects.size() == 1);
    CHECK(objects[0].groups.size() == 8);
  }
}

TEST_SUITE_END();
