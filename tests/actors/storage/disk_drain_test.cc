// A node empties one of its data directories, and takes it out.
#include <random>

#include "actors/storage/archive_shelf.h"
#include "actors/storage/disk_desk.h"
#include "messages/rebuild.h"
#include "tests/actors/storage/node_fixture.h"
#include "tests/actors/storage/volumes_fixture.h"

namespace dfs::storage {
namespace {

using namespace std::chrono_literals;

// Its blocks and an archive are in /data. It has got the directory /new since.
struct NodeWithNewDisk : Node {
  NodeWithNewDisk() {
    for (const size_t size : {size_t{1}, size_t{5000}, kPartBytes + 7, size_t{70'000}}) put(size);
    REQUIRE(disk.make_directories("/data/archive").ok());
    REQUIRE(write_file_atomically(disk, "/data/archive/0.base", "the base").ok());
    restart({"/data", "/new"});
  }
  ~NodeWithNewDisk() { actor.reset(); }  // it uses `new_table`

  void put(size_t size) {
    const std::string bytes = content(blocks.size(), size);
    for (uint64_t offset = 0; offset < size; offset += kPartBytes) {
      WriteBlock next = part(bytes, offset, 100 + blocks.size());
      next.index = static_cast<uint32_t>(blocks.size());
      next.path_hint = "/file";
      ask(next, payload(bytes, offset));
    }
    step();
    REQUIRE(written(last_request).ok());
    blocks.push_back(bytes);
  }
  void restart(const std::vector<std::string>& paths,
               const sim::SimDisk::Chance& power_failure = {}) {
    actor.reset();
    step();
    power_failure ? disk.crash(power_failure) : disk.restart();
    std::vector<Directory> directories;
    for (const std::string& path : paths) {
      MemTable& index = path == "/data" ? table : new_table;
      if (power_failure) index.crash();
      directories.push_back({path, &index, std::nullopt, path == "/data" ? "ssd" : "hdd"});
    }
    StorageSettings settings;
    settings.segment_bytes = 8 << 20;
    settings.capacity_bytes = capacity_bytes;
    actor = std::make_unique<Storage>(bus, disk, directories, settings);
    bus.take_sent();
    actor->start([](const Result<void>& ready) { REQUIRE(ready.ok()); });
    step();
    answer_join();
  }
  template <Request R>
  Result<typename R::Reply> call(const R& request, std::string* bytes = nullptr) {
    const uint64_t id = ask(request);
    for (int i = 0; i < 100 && !answered(id); ++i) bus.advance();
    if (!answered(id)) return Error{Code::timeout, "no answer"};
    if (bytes != nullptr) *bytes = reply(id)->payload.view();
    return reply_as<typename R::Reply>(*reply(id));
  }
  Result<NodeDisks> control(DiskAction action, const std::string& path = "/data") {
    return call(ControlDisk{action, path});
  }
  NodeDisk old_disk() { return control(DiskAction::list)->disks.front(); }
  void pass(Duration time) {
    for (Duration passed{}; passed < time; passed += 100ms) step(100ms);
  }
  void check_blocks() {
    CHECK(call(ListBlocks{})->blocks.size() == blocks.size());
    CHECK(call(GetDigests{})->digests.at(0).blocks == blocks.size());
    for (uint32_t index = 0; index < blocks.size(); ++index) {
      std::string bytes;
      REQUIRE(call(ReadBlock{7, index, 5, 0, kPartBytes}, &bytes).ok());
      CHECK((bytes == blocks[index].substr(0, kPartBytes)));
    }
  }
  Heartbeat last_beat() {
    Heartbeat beat;
    for (const auto& each : bus.published) {
      if (each.topic.starts_with(kHeartbeatTopic)) beat = *decode<Heartbeat>(each.envelope.body);
    }
    return beat;
  }

  MemTable new_table;
  uint64_t capacity_bytes = 0;
  std::vector<std::string> blocks;
};

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("a drained directory is removed, and the node goes on without it") {
    NodeWithNewDisk node;
    CHECK(node.control(DiskAction::drain, "/other").code() == Code::not_found);
    CHECK(node.control(DiskAction::remove).code() == Code::invalid);
    REQUIRE(node.control(DiskAction::drain, "/data/").ok());
    CHECK(node.control(DiskAction::drain, "/new").code() == Code::invalid);
    node.put(3000);
    node.pass(2s);
    CHECK(node.old_disk().state == DiskState::drained);
    CHECK(class_names(sizes_of(node.last_beat().classes)) == "hdd");
    CHECK(*read_file(node.disk, "/new/archive/0.base") == "the base");
    CHECK(node.call(ReadHints{{{7, 0, 5}}})->hints.at(0).path == "/file");
    REQUIRE(node.control(DiskAction::remove).ok());
    CHECK(node.control(DiskAction::remove).ok());
    CHECK(node.control(DiskAction::undrain).code() == Code::invalid);
    node.told_map = false;  // the fixture reads the identity of /data for it
    SUBCASE("until its restart") {}
    SUBCASE("if it is given all the same") {
      node.restart({"/data", "/new"});
      CHECK(node.old_disk().state == DiskState::removed);
    }
    SUBCASE("if it is not given") {
      node.restart({"/new"});
    }
    node.pass(1s);
    node.check_blocks();
    CHECK(node.last_beat().directories == 1);
    CHECK(node.last_beat().losses == 0);
  }

  TEST_CASE("a block that moves counts once, and a late reader finds it") {
    NodeWithNewDisk node;
    node.bus.run_mode = FakeBus::RunMode::queued;
    node.ask(ControlDisk{DiskAction::drain, "/data"});
    std::vector<uint64_t> reads;
    std::vector<FakeBus::Job> late;
    for (int steps = 0; steps < 300; ++steps) {
      CHECK(node.call(ListBlocks{})->blocks.size() == node.blocks.size());
      CHECK(node.call(GetDigests{})->digests.at(0).blocks == node.blocks.size());
      if (!node.bus.jobs.empty()) node.bus.run_job();
      node.bus.advance(10ms);
      if (steps != 0) continue;
      // The disk serves these reads only when the blocks have left it.
      for (uint32_t index = 0; index < node.blocks.size(); ++index) {
        reads.push_back(node.ask(ReadBlock{7, index, 5, 0, kPartBytes}));
        late.push_back(std::move(node.bus.jobs.back()));
        node.bus.jobs.pop_back();
      }
    }
    node.bus.run_mode = FakeBus::RunMode::immediate;
    REQUIRE(node.old_disk().blocks == 0);
    node.disk.fault = [](sim::SimDisk::Operation, const std::string& path) {
      return path.starts_with("/data/") ? Result<void>(Code::io_error, "gone") : Result<void>();
    };
    for (FakeBus::Job& job : late) {
      job.work();
      job.done();
    }
    node.step();
    for (uint32_t index = 0; index < reads.size(); ++index) {
      CHECK((node.reply(reads[index])->payload.view() == node.blocks[index].substr(0, kPartBytes)));
    }
  }

  TEST_CASE("a power failure at any step of a drain loses nothing, and the drain goes on") {
    for (uint64_t changes = 0;; ++changes) {
      CAPTURE(changes);
      NodeWithNewDisk node;
      node.disk.halt_after(changes);
      const bool has_begun = node.control(DiskAction::drain).ok();
      node.pass(1s);
      const bool was_whole = !node.disk.halted();
      std::mt19937_64 random(changes);
      node.restart({"/data", "/new"}, [&] { return random(); });
      if (!has_begun) REQUIRE(node.control(DiskAction::drain).ok());
      node.pass(1s);
      REQUIRE(node.old_disk().state == DiskState::drained);
      node.check_blocks();
      CHECK(*read_file(node.disk, "/new/archive/0.base") == "the base");
      if (!was_whole) continue;
      CHECK(changes > 20);
      break;
    }
  }

  TEST_CASE("a damaged block keeps its directory until it is repaired") {
    NodeWithNewDisk node;
    const BlockRow row = **find_block(node.table, {7, 1, 5});
    const std::string segment = segment_path("/data", row.segment);
    SUBCASE("in its data") {
      node.disk.flip(segment, row.data_offset());
    }
    SUBCASE("in its header") {
      node.disk.flip(segment, row.offset + 20);
    }
    REQUIRE(node.control(DiskAction::drain).ok());
    node.pass(1s);
    CHECK(node.old_disk().blocks == 1);
    CHECK(node.control(DiskAction::remove).error().text.find("is damaged") != std::string::npos);
    WriteBlock again = node.part(node.blocks[1], 0);
    again.index = 1;
    node.ask(again, Node::payload(node.blocks[1], 0));
    node.pass(6s);
    CHECK(node.old_disk().state == DiskState::drained);
    node.check_blocks();
  }

  TEST_CASE("a drain that cannot end is refused") {
    NodeWithNewDisk node;
    ClusterMap map = node.map_of(2, 3);
    map.pools.push_back({"default", 2});
    SUBCASE("for want of room") {
      node.capacity_bytes = 2 << 20;
      node.restart({"/data", "/new"});
      node.actor->observe(kMapTopic, envelope_of(map));
      CHECK(node.control(DiskAction::drain).code() == Code::no_space);
    }
    SUBCASE("for want of its class") {
      map.pools.back().disk_class = "ssd";
      node.actor->observe(kMapTopic, envelope_of(map));
      CHECK(node.control(DiskAction::drain).code() == Code::invalid);
    }
    CHECK(node.old_disk().state == DiskState::in_use);
  }

  TEST_CASE("blocks of a class wait for other nodes, and an undrain keeps them") {
    NodeWithNewDisk node;
    ClusterMap map = node.map_of(2, 3);
    map.pools.push_back({"default", 1});
    map.pools.back().disk_class = "ssd";
    map.nodes.back().classes = {{"ssd", 1}};
    node.actor->observe(kMapTopic, envelope_of(map));
    REQUIRE(node.control(DiskAction::drain).ok());
    node.pass(1s);
    CHECK(node.old_disk().blocks == node.blocks.size());
    CHECK(node.last_beat().jobs.back().state == "waiting");
    REQUIRE(node.control(DiskAction::undrain).ok());
    node.restart({"/data", "/new"});
    CHECK(node.old_disk().state == DiskState::in_use);
  }

  TEST_CASE("only so many requests wait for the disks") {
    NodeWithNewDisk node;
    for (size_t i = 0; i < DiskDesk::kWaitingMax; ++i) {
      node.ask(ControlDisk{DiskAction::drain, "/data"});
    }
    const uint64_t last = node.last_request;
    CHECK(node.control(DiskAction::list).code() == Code::busy);
    node.step();
    CHECK(reply_as<NodeDisks>(*node.reply(last)).ok());
  }
}

}  // namespace dfs::storage
