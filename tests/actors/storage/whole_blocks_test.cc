// A node reads and writes coded blocks for a client that knows no codes.
#include "actors/storage/whole_writes.h"
#include "tests/actors/storage/nodes_fixture.h"

namespace dfs {
namespace {

// Node n has slot n - 1 of a band with the code 2+2. A write needs three of them.
struct WholeBand : Nodes {
  static constexpr GroupId kFirst = 8;

  WholeBand() : Nodes(4) {
    ClusterMap& map = monitor->map;
    map.pools.push_back({"cold", 3, 2, 1, 1, false, {2, 2}});
    ++map.epoch;
    for (uint32_t slot = 0; slot < 4; ++slot) {
      map.groups.push_back({kFirst + slot, map.epoch, {slot + 1}, true, 1, {}, {}, slot});
    }
    monitor->publish();
    world.run_for(std::chrono::milliseconds(20));
  }

  WriteBlock part_of(const std::string& block, uint64_t offset, const std::vector<NodeId>& chain) {
    WriteBlock part;
    part.object = 1;
    part.group = kFirst | kWholeBand;
    part.epoch = epoch(kFirst);
    part.upload = offset == 0 ? ++uploads : uploads;
    part.capacity = block.size();
    part.offset = offset;
    part.last = offset + kPartBytes >= block.size();
    part.crc32c = crc32c(block.substr(offset, kPartBytes));
    for (const NodeId next : chain) part.chain.push_back({next, "unused"});
    return part;
  }
  // Through node 1.
  Result<WriteBlockReply> write(const std::string& block, const std::vector<NodeId>& chain) {
    for (uint64_t offset = 0;; offset += kPartBytes) {
      const WriteBlock part = part_of(block, offset, chain);
      DFS_VALUE(const auto answer, ask(1, part, Payload::of(block.substr(offset, kPartBytes))));
      if (part.last) return answer.message;
    }
  }
  Result<std::string> read(NodeId from, uint64_t offset, bool restores = false) {
    ReadBlock range{1, 0, kFirst | kWholeBand, offset, kPartBytes};
    range.restores = restores;
    DFS_VALUE(const auto answer, ask(from, range));
    CHECK(answer.message.crc32c == crc32c(answer.payload.view()));
    return std::string(answer.payload.view());
  }
};

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("a whole block becomes shards, and any two of them give it back") {
    WholeBand band;
    const std::string block = noise(1, 3 * kPartBytes + 77);
    const Result<WriteBlockReply> receipt = band.write(block, {2, 3, 4});
    REQUIRE(receipt);
    CHECK((receipt->durable && receipt->crc32c == crc32c(block)));
    REQUIRE(receipt->nodes.size() == 4);
    for (const NodeId number : receipt->nodes) {
      const NodeInSlot holder = NodeInSlot::of(number);
      CHECK(band.blocks(holder.node, WholeBand::kFirst + holder.slot).size() == 1);
    }
    CHECK((*band.read(2, 5, true) == block.substr(5, kPartBytes)));
    band.node(1).kill(sim::Crash::process);
    band.node(2).kill(sim::Crash::process);
    for (const uint64_t offset : {size_t{0}, kPartBytes - 3, block.size() - 100, block.size()}) {
      CHECK((*band.read(3, offset) == block.substr(offset, kPartBytes)));
    }
    band.node(4).kill(sim::Crash::process);
    CHECK(band.read(3, 0).code() == Code::unavailable);
  }

  TEST_CASE("a whole block is not acknowledged with fewer shards than its pool needs") {
    WholeBand band;
    const std::string block = noise(1, 5 * kPartBytes);
    band.node(3).kill(sim::Crash::process);
    const Result<WriteBlockReply> failed = band.write(block, {2, 3, 4});
    REQUIRE_FALSE(failed);
    CHECK(failed.error().cause.at("node") == "3");
    CHECK(band.write(block, {2}).code() == Code::too_few_nodes);
    CHECK(band.write(block, {2, 4})->nodes.size() == 3);
  }

  TEST_CASE("a node refuses a wrong part of a whole block") {
    WholeBand band;
    const std::string block = noise(1, 100);
    const auto code_with = [&](const std::function<void(WriteBlock&)>& change) {
      WriteBlock part = band.part_of(block, 0, {2, 3, 4});
      change(part);
      return band.ask(1, part, Payload::of(block)).code();
    };
    CHECK(code_with([](WriteBlock& part) { part.crc32c ^= 1; }) == Code::corrupt);
    CHECK(code_with([](WriteBlock& part) { ++part.capacity; }) == Code::invalid);
    CHECK(code_with([](WriteBlock& part) { part.last = false; }) == Code::invalid);
    CHECK(code_with([](WriteBlock& part) { ++part.group; }) == Code::invalid);
    CHECK(code_with([](WriteBlock& part) { --part.epoch; }) == Code::stale_map);
    CHECK(code_with([](WriteBlock& part) { ++part.epoch; }) == Code::busy);
    CHECK(code_with([](WriteBlock& part) { part.chain.resize(kSlotsMax); }) == Code::malformed);
    CHECK(band.read(1, 0).code() == Code::no_such_block);
  }

  TEST_CASE("whole blocks that nobody finishes take limited memory, for a limited time") {
    WholeBand band;
    const std::string block = noise(1, 4 * kPartBytes);
    const Payload first = Payload::of(block.substr(0, kPartBytes));
    const auto begin = [&](uint32_t index) {
      WriteBlock part = band.part_of(block, 0, {2, 3, 4});
      part.index = index;
      return band.ask(1, part, first).code();
    };
    const uint64_t fitting = storage::WholeWrites::kMemoryMax / (12 * kPartBytes);
    for (uint32_t index = 0; index < fitting; ++index) REQUIRE(begin(index) == Code::ok);
    CHECK(begin(1000) == Code::busy);
    band.world.run_for(StorageSettings().upload_idle_max + std::chrono::seconds(1));
    CHECK(begin(1000) == Code::ok);
  }
}

}  // namespace dfs
