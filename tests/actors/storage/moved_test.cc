// A node deletes the block of a moved object only when the home of the object vouches for it.
#include <doctest/doctest.h>

#include "messages/cluster/space.h"
#include "tests/actors/storage/reclaiming.h"

namespace dfs::reclaiming {
namespace {

// Node 3 has the block of object 2 in a pool that the object has left.
struct Moved : Nodes {
  explicit Moved(uint32_t slots = 1, const std::function<void(StorageSettings&)>& tune = quick)
      : Nodes(3, tune) {
    set_group({3});
    if (slots == 1) set_group({1, 2}, {}, kHome);
    for (uint32_t slot = 0; slots > 1 && slot < slots; ++slot) {
      set_group({slot + 1}, {}, kHome + slot);
    }
    monitor->judge = [slots](const BlockName& name) {
      if (name.group != kGroup) return BlockVerdict{Verdict::live};
      return BlockVerdict{Verdict::moved, kHome, slots};
    };
    if (slots == 1) return;
    monitor->map.pools.front().code = {2, 1};
    monitor->confirm = [this](NodeId node, GroupId group) {
      Result<ConfirmSurplusReply> reply = monitor->all_complete(node, group);
      if (reply) reply->replicas = 1;
      return reply;
    };
    set_group({3});
  }
  void put_shard(NodeId to, GroupId group, uint32_t slot, const std::string& of_block) {
    const std::string bytes = noise(slot, kSize / 2);
    shard = {{2, 1}, slot, of_block.size(), crc32c(of_block), {0, 0, 0}};
    shard.crcs[slot] = crc32c(bytes);
    REQUIRE(put(to, 2, bytes, 0, group));
    shard = {};
  }
  bool is_kept() {
    world.run_for(seconds(20));
    return !blocks(3, kGroup).empty();
  }

  const std::string block = noise(50, kSize);
};

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("a moved block stays until all copies at its home have the same bytes") {
    Moved nodes;
    REQUIRE(nodes.put(3, 2, nodes.block));
    CHECK(nodes.is_kept());
    REQUIRE(nodes.put(1, 2, nodes.block, 0, kHome));
    CHECK(nodes.is_kept());
    SUBCASE("the same bytes") {
      REQUIRE(nodes.put(2, 2, nodes.block, 0, kHome));
      CHECK(!nodes.is_kept());
      CHECK(removals(*nodes.monitor, "moved") == 1);
    }
    SUBCASE("other bytes") {
      REQUIRE(nodes.put(2, 2, noise(51, kSize), 0, kHome));
      CHECK(nodes.is_kept());
    }
    SUBCASE("a copy that has rotted") {
      nodes.rot(1);
      REQUIRE(nodes.put(2, 2, nodes.block, 0, kHome));
      CHECK(nodes.is_kept());
    }
    SUBCASE("heads that name no home") {
      nodes.monitor->judge = [](const BlockName& name) {
        return BlockVerdict{name.group == Nodes::kGroup ? Verdict::moved : Verdict::live, kHome};
      };
      REQUIRE(nodes.put(2, 2, nodes.block, 0, kHome));
      CHECK(nodes.is_kept());
    }
  }

  TEST_CASE("a moved block stays until each slot of its band has a shard of the same block") {
    for (const bool is_same : {true, false}) {
      Moved nodes(3);
      REQUIRE(nodes.put(3, 2, nodes.block));
      nodes.put_shard(1, kHome, 0, nodes.block);
      nodes.put_shard(3, kHome + 2, 2, nodes.block);
      CHECK(nodes.is_kept());
      nodes.put_shard(2, kHome + 1, 1, is_same ? nodes.block : noise(51, kSize));
      CHECK(nodes.is_kept() == !is_same);
    }
  }

  TEST_CASE("a moved shard goes when its home has the whole block") {
    Moved nodes;
    nodes.put_shard(3, Nodes::kGroup, 1, nodes.block);
    CHECK(nodes.is_kept());
    for (const NodeId node : {1, 2}) REQUIRE(nodes.put(node, 2, nodes.block, 0, kHome));
    CHECK(!nodes.is_kept());
  }

  TEST_CASE("a moved shard without a header goes when its whole home agrees on the block") {
    for (const uint32_t slots : {1u, 3u}) {
      for (const bool agrees : {true, false}) {
        CAPTURE(slots);
        Moved nodes(slots);
        nodes.put_shard(3, Nodes::kGroup, 1, nodes.block);
        nodes.monitor->map.pools.front().code = {2, 1};
        nodes.set_group({3});
        nodes.node(3).disk().flip(storage::segment_path("/data", 1), 4096 + 17);
        REQUIRE(nodes.is_kept());
        REQUIRE(nodes.blocks(3, Nodes::kGroup).front().bad);
        const std::string second = agrees ? nodes.block : noise(51, kSize);
        if (slots == 1) {
          REQUIRE(nodes.put(1, 2, nodes.block, 0, kHome));
          REQUIRE(nodes.put(2, 2, second, 0, kHome));
        } else {
          nodes.put_shard(1, kHome, 0, nodes.block);
          nodes.put_shard(2, kHome + 1, 1, second);
          nodes.put_shard(3, kHome + 2, 2, nodes.block);
        }
        CHECK(nodes.is_kept() == !agrees);
      }
    }
  }

  TEST_CASE("a moved shard without a header goes when its own node has the first slot too") {
    for (const bool agrees : {true, false}) {
      Moved nodes(3);
      nodes.set_group({3}, {}, kHome);
      nodes.set_group({1}, {}, kHome + 2);
      nodes.put_shard(3, Nodes::kGroup, 1, nodes.block);
      nodes.node(3).disk().flip(storage::segment_path("/data", 1), 4096 + 17);
      nodes.put_shard(2, kHome + 1, 1, nodes.block);
      nodes.put_shard(1, kHome + 2, 2, nodes.block);
      REQUIRE(nodes.is_kept());
      REQUIRE(nodes.blocks(3, Nodes::kGroup).front().bad);
      nodes.put_shard(3, kHome, 0, agrees ? nodes.block : noise(51, kSize));
      CHECK(nodes.is_kept() == !agrees);
    }
  }

  TEST_CASE("a word of the heads frees a moved block at once, or when its home has caught up") {
    Moved nodes(1, {});
    REQUIRE(nodes.put(3, 2, nodes.block));
    REQUIRE(nodes.put(1, 2, nodes.block, 0, kHome));
    REQUIRE(nodes.ask(3, FreeBlocks{{{2, {Nodes::kGroup}}}}));
    CHECK(nodes.is_kept());
    REQUIRE(nodes.put(2, 2, nodes.block, 0, kHome));
    CHECK(!nodes.is_kept());
  }

  TEST_CASE("the verdict moved does not hold for a block that was written since the question") {
    Moved nodes(1, {});
    for (const ObjectId object : {2, 3}) {
      REQUIRE(nodes.put(3, object, nodes.block));
      for (const NodeId node : {1, 2}) REQUIRE(nodes.put(node, object, nodes.block, 0, kHome));
    }
    FakeMonitor& monitor = *nodes.monitor;
    REQUIRE(nodes.ask(3, FreeBlocks{{{2, {Nodes::kGroup}}}}));
    nodes.world.run_for(seconds(1));
    monitor.holds_verdicts = true;
    const auto answer = [&] {
      nodes.world.run_until([&] { return !monitor.held_verdicts.empty(); }, seconds(5));
      REQUIRE(monitor.held_verdicts.size() == 1);
      return std::exchange(monitor.held_verdicts, {}).front();
    };
    nodes.begin_to_ask(3, FreeBlocks{{{3, {Nodes::kGroup}}}});
    REQUIRE(monitor.bus.reply(answer()));
    Envelope verdict = answer();
    REQUIRE(nodes.put(3, 3, nodes.block));  // the object comes back
    REQUIRE(monitor.bus.reply(std::move(verdict)));
    nodes.world.run_for(seconds(5));
    const auto left = nodes.blocks(3);
    REQUIRE(left.size() == 1);
    CHECK(left[0].object == 3);
  }

  TEST_CASE("the verdict moved does not hold after a restore, which gives each group a new epoch") {
    Moved nodes(1, {});
    REQUIRE(nodes.put(3, 2, nodes.block));
    for (const NodeId node : {1, 2}) REQUIRE(nodes.put(node, 2, nodes.block, 0, kHome));
    FakeMonitor& monitor = *nodes.monitor;
    monitor.holds_verdicts = true;
    const auto answer = [&] {
      nodes.world.run_until([&] { return !monitor.held_verdicts.empty(); }, seconds(5));
      REQUIRE(monitor.held_verdicts.size() == 1);
      return std::exchange(monitor.held_verdicts, {}).front();
    };
    nodes.begin_to_ask(3, FreeBlocks{{{2, {Nodes::kGroup}}}});
    REQUIRE(monitor.bus.reply(answer()));
    Envelope verdict = answer();
    monitor.holds_verdicts = false;
    monitor.judge = [](const BlockName&) { return BlockVerdict{Verdict::live}; };
    nodes.set_group({3});
    nodes.world.run_for(seconds(1));
    REQUIRE(monitor.bus.reply(std::move(verdict)));
    CHECK(nodes.is_kept());
  }
}

}  // namespace dfs::reclaiming
