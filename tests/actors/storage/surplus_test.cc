// A node removes a surplus copy only when the members prove theirs.
#include <doctest/doctest.h>

#include "actors/storage/deletion_prover.h"
#include "tests/actors/storage/reclaiming.h"

namespace dfs::reclaiming {

namespace {

// The node leaves the group. The monitor confirms no second proof for a second.
size_t kept_after_one_proof(Surplus& nodes) {
  nodes.leave();
  REQUIRE(nodes.world.run_until([&] { return nodes.monitor->confirmations == 1; }, seconds(20)));
  const auto refuse = [](NodeId, GroupId) -> Result<ConfirmSurplusReply> {
    return {Code::busy, "not now"};
  };
  const auto usual = std::exchange(nodes.monitor->confirm, refuse);
  nodes.world.run_for(seconds(1));
  const size_t kept = nodes.kept();
  nodes.monitor->confirm = usual;
  return kept;
}

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("surplus copies go once all members prove theirs, soon after the map has changed") {
    Nodes nodes(3, [](StorageSettings& settings) {
      settings.reclaim_period = std::chrono::hours(1);
      settings.reclaim_grace = seconds(1);
    });
    nodes.set_group({1, 2, 3});
    nodes.put_all({1, 2, 3}, 0, 3, kSize);
    nodes.world.run_for(seconds(2));
    nodes.set_group({1, 2});
    nodes.world.run_for(seconds(10));
    CHECK(nodes.blocks(3).empty());
    CHECK(removals(*nodes.monitor, "surplus") == 3);
    CHECK(nodes.blocks(1).size() == 3);
    CHECK(nodes.blocks(2).size() == 3);
    CHECK(nodes.monitor->judged == 3);  // the members had no reason to ask
  }

  TEST_CASE("a node does not wait for the proof of a group with a member that is down") {
    Surplus nodes;
    nodes.put_all({1, 2}, 0, 3, kSize);
    const auto show_as = [&](NodeState state) {
      for (NodeView& node : nodes.monitor->map.nodes) {
        if (node.node == 2) node.state = state;
      }
      nodes.leave();
      nodes.wait();
    };
    show_as(NodeState::down);
    CHECK(nodes.monitor->confirmations == 0);
    CHECK(nodes.kept() == 3);
    show_as(NodeState::up);
    CHECK(nodes.kept() == 0);
  }

  TEST_CASE("a copy that one member lacks goes there first") {
    Surplus nodes;
    nodes.put_all({1}, 0, 3, kSize);
    nodes.put_all({2}, 0, 2, kSize);
    nodes.leave();
    nodes.world.run_until([&] { return removals(*nodes.monitor, "surplus") > 0; }, seconds(20));
    const auto left = nodes.blocks(3);
    REQUIRE(left.size() == 1);
    CHECK(left[0].index == 2);
    nodes.wait();
    CHECK(nodes.kept() == 0);
    CHECK(*nodes.get(2, 1, 2) == noise(2, kSize));
  }

  TEST_CASE("a former holder counts the blocks of which no member has a good copy") {
    Surplus nodes(2);
    const auto stranded = [&] { return nodes.monitor->heartbeats[3].blocks_stranded; };
    for (const NodeId member : {1, 2}) REQUIRE(nodes.put(member, 1, noise(77, kSize), 0));
    nodes.wait();
    CHECK(stranded() == 0);
    nodes.leave();
    nodes.wait();
    // The members have fetched the second block. In place of the first they have other content.
    CHECK(nodes.kept() == 1);
    CHECK(stranded() == 1);
    nodes.monitor->judge = [](const BlockName&) { return BlockVerdict{Verdict::dead, 0}; };
    nodes.wait();
    CHECK(stranded() == 0);
  }

  TEST_CASE("a node that lost a group while it was away counts its blocks until members answer") {
    Surplus nodes(2);
    nodes.node(3).kill(sim::Crash::machine);
    nodes.node(1).kill(sim::Crash::machine);
    nodes.leave();
    nodes.node(3).start();
    nodes.wait();
    CHECK(nodes.monitor->heartbeats[3].blocks_stranded == 2);
    nodes.node(1).start();
    nodes.wait();
    CHECK(nodes.monitor->heartbeats[3].blocks_stranded == 0);
    CHECK(nodes.kept(1) == 2);
  }

  TEST_CASE("a member with other content proves nothing") {
    Surplus nodes(1);
    nodes.put_all({1}, 0, 1, kSize);
    REQUIRE(nodes.put(2, 1, noise(99, kSize), 0));
    nodes.leave();
    nodes.wait();
    CHECK(nodes.kept() == 1);
  }

  TEST_CASE("a member whose copy is known to be bad proves nothing") {
    Surplus nodes(1);
    nodes.put_all({1, 2}, 0, 1, kSize);
    nodes.rot(2);
    CHECK(nodes.get(2, 1).code() == Code::corrupt);
    CHECK(kept_after_one_proof(nodes) == 1);
    // Unless it has it from whoever asked.
    nodes.wait();
    CHECK(nodes.kept() == 0);
    CHECK(*nodes.get(2, 1) == noise(0, kSize));
  }

  TEST_CASE("a member replaces a damaged copy from a former holder while the group is not whole") {
    Surplus nodes(1);
    nodes.put_all({1}, 0, 1, kSize);
    nodes.rot(1);
    CHECK(nodes.get(1, 1).code() == Code::corrupt);
    nodes.monitor->confirm = [](NodeId, GroupId) -> Result<ConfirmSurplusReply> {
      return {Code::busy, "the group is not whole"};
    };
    nodes.leave();
    nodes.wait();
    const auto repaired = nodes.get(1, 1);
    REQUIRE(repaired);
    CHECK(*repaired == noise(0, kSize));
    CHECK(nodes.kept(2) == 0);  // a member without damage is left to its fill
    CHECK(nodes.kept() == 1);
  }

  TEST_CASE("a member whose copy rotted unnoticed takes the surplus one before it goes") {
    Surplus nodes(1);
    nodes.put_all({1, 2}, 0, 1, kSize);
    nodes.rot(1);
    nodes.rot(2);
    CHECK(kept_after_one_proof(nodes) == 1);
    CHECK(nodes.monitor->heartbeats[1].losses == 1);
    CHECK(nodes.monitor->heartbeats[2].losses == 1);
    nodes.wait();
    CHECK(nodes.kept() == 0);
    for (const NodeId member : {1u, 2u}) {
      CHECK(*nodes.get(member, 1) == noise(0, kSize));
      CHECK(nodes.monitor->heartbeats[member].blocks_bad == 0);
    }
  }

  TEST_CASE("who is no member takes nothing that is offered") {
    Nodes nodes(3, quick);
    nodes.set_group({1, 2});
    REQUIRE(nodes.put(1, 1, noise(1, kSize)));
    CheckCopies check;
    check.group = Nodes::kGroup;
    check.copies = {{1, 0, kSize, crc32c(noise(1, kSize))}};
    nodes.monitor->bus.set_address("storage/1");
    for (const NodeId node : {2u, 3u}) {
      CHECK(nodes.ask(node, check)->message.good == std::vector<uint8_t>{0});
    }
    nodes.world.run_for(seconds(2));
    CHECK(nodes.blocks(2).size() == 1);
    CHECK(nodes.blocks(3).empty());
  }

  TEST_CASE("copies are proven piece by piece, large ones alone") {
    Surplus nodes(0);
    constexpr size_t kLarge = 6 << 20;
    nodes.put_all({1, 2, 3}, 0, 5, kLarge);
    nodes.leave();
    nodes.wait();
    CHECK(nodes.kept() == 0);
    CHECK(nodes.monitor->confirmations == 3);
    CHECK(removals(*nodes.monitor, "surplus") == 5);
    CHECK(storage::DeletionProver::pieces({}).empty());
    BlockView block;
    block.length = storage::DeletionProver::kPieceBytes + 1;
    CHECK(storage::DeletionProver::pieces({block, block}).size() == 2);
  }

  TEST_CASE("a member that answers late proves nothing until it answers in time") {
    Surplus nodes;
    nodes.put_all({1, 2}, 0, 3, kSize);
    nodes.world.network().partition("storage-2", "storage-3");
    nodes.leave();
    nodes.wait();
    CHECK(nodes.monitor->confirmations > 0);
    CHECK(nodes.kept() == 3);
    nodes.world.network().heal();
    nodes.wait();
    CHECK(nodes.kept() == 0);
  }

  TEST_CASE("a member that knows an older map proves nothing") {
    Surplus nodes;
    nodes.put_all({1, 2}, 0, 3, kSize);
    nodes.world.network().partition("storage-2", "broker");
    nodes.leave();
    nodes.wait();
    CHECK(nodes.monitor->confirmations > 0);
    CHECK(nodes.kept() == 3);
    nodes.world.network().heal();
    nodes.monitor->publish();
    nodes.wait();
    CHECK(nodes.kept() == 0);
  }

  TEST_CASE("a node that knows another epoch than the monitor keeps its copies") {
    Surplus nodes;
    nodes.put_all({1, 2}, 0, 3, kSize);
    nodes.leave();
    const Epoch known = nodes.epoch();
    nodes.monitor->confirm = [&](NodeId node, GroupId group) {
      auto reply = nodes.monitor->all_complete(node, group);
      reply->epoch = known + 1;
      return reply;
    };
    nodes.wait();
    CHECK(nodes.monitor->confirmations > 0);
    CHECK(nodes.kept() == 3);
  }

  TEST_CASE("members that the monitor does not call complete, or too few of them, prove nothing") {
    Surplus nodes;
    nodes.put_all({1, 2}, 0, 3, kSize);
    nodes.leave();
    const auto answer = [&](std::function<void(ConfirmSurplusReply&)> change) {
      nodes.monitor->confirm = [&nodes, change](NodeId node, GroupId group) {
        auto reply = nodes.monitor->all_complete(node, group);
        change(*reply);
        return reply;
      };
      nodes.wait();
      return nodes.kept();
    };
    CHECK(answer([](ConfirmSurplusReply& reply) { reply.members[1].complete = false; }) == 3);
    CHECK(answer([](ConfirmSurplusReply& reply) { reply.members.pop_back(); }) == 3);
    CHECK(answer([](ConfirmSurplusReply& reply) { reply.replicas = 3; }) == 3);
    CHECK(answer([](ConfirmSurplusReply& reply) { reply.replicas = 0; }) == 3);
    // One member twice, or the asker itself, is not two members.
    CHECK(answer([](ConfirmSurplusReply& reply) { reply.members[1] = reply.members[0]; }) == 3);
    CHECK(answer([](ConfirmSurplusReply& reply) {
            reply.members[1] = {3, "sim://storage-3", true};
          }) == 3);
    nodes.monitor->confirm = [](NodeId, GroupId) {
      return Result<ConfirmSurplusReply>(Code::busy, "a member is lacking");
    };
    nodes.wait();
    CHECK(nodes.kept() == 3);
    CHECK(answer([](ConfirmSurplusReply&) {}) == 0);
  }

  TEST_CASE("a member keeps its copies whatever the monitor says, and so does one that leaves") {
    Surplus nodes;
    nodes.put_all({1, 2}, 0, 3, kSize);
    nodes.monitor->confirm = [&](NodeId, GroupId) {
      return Result<ConfirmSurplusReply>(ConfirmSurplusReply{
          nodes.epoch(), 2, {{1, "sim://storage-1", true}, {2, "sim://storage-2", true}}});
    };
    nodes.wait();
    CHECK(nodes.kept() == 3);
    nodes.set_group({1, 2}, {3});
    nodes.wait();
    CHECK(nodes.kept() == 3);
    CHECK(nodes.monitor->judged > 0);
    CHECK(nodes.monitor->confirmations == 0);
    nodes.leave();
    nodes.wait();
    CHECK(nodes.kept() == 0);
  }

  TEST_CASE("a node that is a member again before its proof is complete keeps its copies") {
    Surplus nodes;
    nodes.put_all({1, 2}, 0, 3, kSize);
    nodes.leave();
    bool back = false;
    nodes.world.network().on_send = [&](sim::Process&, const Envelope& envelope) {
      if (envelope.header.type != Type::CheckCopies || back) return;
      back = true;
      nodes.world.after(Duration::zero(), [&] { nodes.node(2).freeze(); });
      nodes.world.after(milliseconds(500), [&] { nodes.set_group({1, 2, 3}); });
      nodes.world.after(milliseconds(1000), [&] { nodes.node(2).thaw(); });
    };
    nodes.wait();
    CHECK(back);
    CHECK(nodes.kept() == 3);
  }

  TEST_CASE("blocks of a group that the map does not know are kept") {
    Nodes nodes(1, quick);
    nodes.set_group({1});
    REQUIRE(nodes.put(1, 1, noise(1, kSize), 0, 99));
    nodes.world.run_for(seconds(15));
    CHECK(nodes.monitor->judged > 0);
    CHECK(nodes.blocks(1).size() == 1);
  }

  TEST_CASE("a stray goes when the members of its home have it, even from a member of its group") {
    Nodes nodes(3, quick);
    nodes.set_group({3});
    nodes.set_group({1, 2}, {}, kHome);
    REQUIRE(nodes.put(3, 1, noise(1, kSize)));
    REQUIRE(nodes.put(1, 1, noise(1, kSize), 0, kHome));
    nodes.monitor->judge = [](const BlockName& block) {
      return block.group == kHome ? BlockVerdict{Verdict::live, 0}
                                  : BlockVerdict{Verdict::stray, kHome};
    };
    nodes.world.run_for(seconds(20));
    CHECK(nodes.blocks(3).size() == 1);
    REQUIRE(nodes.put(2, 1, noise(1, kSize), 0, kHome));
    nodes.world.run_for(seconds(20));
    CHECK(nodes.blocks(3).empty());
    CHECK(removals(*nodes.monitor, "stray") == 1);
    CHECK(nodes.blocks(1).size() == 1);
    CHECK(nodes.blocks(2).size() == 1);
  }

  TEST_CASE("a member of a stray's home counts its own copy there, and needs another") {
    Nodes nodes(2, quick);
    nodes.set_group({1, 2});
    nodes.set_group({1, 2}, {}, kHome);
    REQUIRE(nodes.put(1, 1, noise(1, kSize)));
    REQUIRE(nodes.put(1, 1, noise(1, kSize), 0, kHome));
    nodes.monitor->judge = [](const BlockName& block) {
      return block.group == kHome ? BlockVerdict{Verdict::live, 0}
                                  : BlockVerdict{Verdict::stray, kHome};
    };
    nodes.world.network().partition("storage-1", "storage-2");
    nodes.world.run_for(seconds(20));
    CHECK(nodes.blocks(1).size() == 2);
    nodes.world.network().heal();
    nodes.world.run_for(seconds(20));
    CHECK(nodes.blocks(2, kHome).size() == 1);  // it took what it was asked about
    const auto left = nodes.blocks(1);
    REQUIRE(left.size() == 1);
    CHECK(left[0].group == kHome);
    CHECK(nodes.monitor->confirmations == 0);
  }

  TEST_CASE("a stray is kept while the own copy at its home is rotten, and be it unnoticed") {
    Nodes nodes(2, quick);
    nodes.set_group({1, 2});
    nodes.set_group({1, 2}, {}, kHome);
    REQUIRE(nodes.put(1, 1, noise(1, kSize), 0, kHome));
    REQUIRE(nodes.put(2, 1, noise(1, kSize), 0, kHome));
    REQUIRE(nodes.put(1, 1, noise(1, kSize)));
    nodes.rot(1);  // the first one written
    nodes.monitor->judge = [](const BlockName& block) {
      return block.group == kHome ? BlockVerdict{Verdict::live, 0}
                                  : BlockVerdict{Verdict::stray, kHome};
    };
    nodes.world.run_for(seconds(20));
    CHECK(nodes.blocks(1).size() == 2);
    CHECK(nodes.monitor->heartbeats[1].blocks_bad == 1);
  }
}

}  // namespace dfs::reclaiming
