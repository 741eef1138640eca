// Transfers over lines on which a part takes many seconds.
#include "tests/actors/client/fake_cluster.h"

namespace dfs {
namespace {

// Each node is behind a line of its own, on which a part takes ten seconds.
struct SlowCluster : FakeCluster {
  static constexpr uint64_t kBytesPerTick = kMiB / 100;

  explicit SlowCluster(uint64_t block_bytes = 4 * kMiB) : FakeCluster(2, 2, block_bytes) {
    on_part = [this](NodeId node, const WriteBlock&) { occupy(node); };
    on_read = [this](NodeId node, const ReadBlock&) { occupy(node); };
    move();
  }
  // What is answered now has to wait until all before it has passed.
  void occupy(NodeId node) {
    free[node] = std::max(free[node], bus.now()) + seconds(10);
    nodes[node].latency = free[node] - bus.now();
    bus.after(Duration::zero(), [this, node] { nodes[node].latency = milliseconds(2); });
  }
  void move() {
    for (const auto& [id, node] : nodes) {
      if (node.health != Health::alive || bus.now() >= free[id]) continue;
      (moves_out ? bus.lines[link_of(id)].sent : bus.lines[link_of(id)].received) += kBytesPerTick;
    }
    bus.after(milliseconds(100), [this] { move(); });
  }

  std::map<NodeId, Instant> free;
  bool moves_out = true;
};

// The client is near all nodes, and the line between the two of a chain is slow: the first one has
// a part at once and answers ten seconds later.
struct SlowChain : FakeCluster {
  SlowChain() : FakeCluster(2, 2, 4 * kMiB) {
    bus.on_sent = [this, deliver = bus.on_sent](const FakeBus::Sent& sent) {
      if (sent.envelope.header.type == Type::WriteBlock) hand_on(sent);
      deliver(sent);
    };
  }
  void hand_on(const FakeBus::Sent& sent) {
    const auto node = static_cast<NodeId>(std::stoul(sent.link.substr(11)));
    bus.lines[sent.link].sent += sent.envelope.payload.size();
    free[node] = std::max(free[node], bus.now()) + seconds(10);
    nodes[node].latency = free[node] - bus.now();
    bus.after(Duration::zero(), [this, node] { nodes[node].latency = milliseconds(2); });
    const auto part = decode<WriteBlock>(sent.envelope.body);
    if (part->wants_under_way) tell(sent, free[node]);
  }
  void tell(const FakeBus::Sent& sent, Instant until) {
    bus.after(milliseconds(300), [this, sent, until] {
      if (bus.now() >= until) return;
      client.receive(FakeBus::answer(sent, PartUnderWay{}));
      tell(sent, until);
    });
  }

  std::map<NodeId, Instant> free;
};

TEST_SUITE("client") {
  TEST_CASE("a chain that is slow behind its first node is waited for while that tells of it") {
    SlowChain cluster;
    const std::string bytes = pattern(6 * kMiB);
    const auto put = cluster.put(bytes);
    REQUIRE_MESSAGE(put.ok(), put.error().text);
    CHECK(put->blocks_resent == 0);
    CHECK(put->longest_stall < seconds(1));
    CHECK(cluster.logged("storage node failed, using others") == 0);
    CHECK(cluster.get() == bytes);
  }

  TEST_CASE("a node behind a slow line is not given up, and the progress is steady") {
    SlowCluster cluster;
    const std::string bytes = pattern(6 * kMiB);
    TransferOptions options;
    uint64_t shown = 0;
    uint64_t longest = 0;
    options.progress = [&](const Progress& progress) {
      CHECK(progress.done_bytes >= shown);
      longest = std::max(longest, progress.done_bytes - shown);
      shown = progress.done_bytes;
    };
    const auto put = cluster.put(bytes, options);
    REQUIRE_MESSAGE(put.ok(), put.error().text);
    CHECK(shown == bytes.size());
    CHECK(longest <= kMiB / 4);
    CHECK(put->blocks_resent == 0);
    CHECK(put->longest_stall < seconds(1));
    CHECK(cluster.logged("storage node failed, using others") == 0);

    cluster.moves_out = false;
    for (auto& [id, node] : cluster.nodes) node.reads = 0;
    shown = 0;
    CHECK(cluster.get(options) == bytes);
    CHECK(shown == bytes.size());
    CHECK(cluster.nodes[1].reads + cluster.nodes[2].reads == 6);  // nothing was asked for twice
    CHECK(cluster.logged("storage node failed, using others") == 0);
  }

  TEST_CASE("over a slow line few parts are on their way, and one block at a time") {
    SlowCluster cluster(2 * kMiB);
    TransferOptions options;
    options.jobs = 4;
    std::set<uint32_t> begun;
    cluster.on_part = [&](NodeId node, const WriteBlock& part) {
      cluster.occupy(node);
      begun.insert(part.index);
      if (part.index + 2 < *begun.rbegin()) FAIL_CHECK("blocks took turns");
    };
    REQUIRE(cluster.put(pattern(12 * kMiB), options).ok());
    CHECK(cluster.parts_in_flight_max <= 2 * TransferOptions().window_parts);
  }

  TEST_CASE("no node is blamed while a congested line stands still") {
    FakeCluster cluster(2, 2, 4 * kMiB);
    for (auto& [id, node] : cluster.nodes) {
      node.latency = seconds(12);
      cluster.bus.lines[cluster.link_of(id)].congested = true;
    }
    const std::string bytes = pattern(kMiB);
    const auto put = cluster.put(bytes);
    REQUIRE_MESSAGE(put.ok(), put.error().text);
    CHECK(put->blocks_resent == 0);
    CHECK(cluster.get() == bytes);
    CHECK(cluster.logged("storage node failed, using others") == 0);
  }

  TEST_CASE("a reader blames no node if the line shows its congestion late") {
    FakeCluster cluster(2, 2, 4 * kMiB);
    const std::string bytes = pattern(kMiB);
    REQUIRE(cluster.put(bytes).ok());
    for (auto& [id, node] : cluster.nodes) node.latency = seconds(4);
    cluster.bus.after(seconds(1), [&] {
      for (const NodeId id : {1, 2}) cluster.bus.lines[cluster.link_of(id)].congested = true;
    });
    CHECK(cluster.get() == bytes);
    CHECK(cluster.logged("storage node slow, asking others too") > 0);
    CHECK(cluster.logged("storage node failed, using others") == 0);
  }

  TEST_CASE("late congestion excuses a silent node only for two thirds of the deadline") {
    FakeCluster cluster(2, 2, 4 * kMiB);
    const std::string bytes = pattern(kMiB);
    REQUIRE(cluster.put(bytes).ok());
    for (auto& [id, node] : cluster.nodes) node.latency = seconds(8);
    cluster.bus.after(seconds(1), [&] {
      for (const NodeId id : {1, 2}) cluster.bus.lines[cluster.link_of(id)].congested = true;
      for (auto& [id, node] : cluster.nodes) node.latency = seconds(2);
    });
    std::vector<size_t> blamed;
    for (const int ms : {5900, 7900}) {
      cluster.bus.after(milliseconds(ms), [&] {
        blamed.push_back(cluster.logged("storage node failed, using others"));
      });
    }
    TransferOptions options;
    options.deadline = seconds(9);
    CHECK(cluster.get(options) == bytes);
    CHECK(blamed == std::vector<size_t>{0, 2});
  }

  TEST_CASE("a reader does not wait for a frozen node behind a congested line") {
    FakeCluster cluster(2, 2, 4 * kMiB);
    const std::string bytes = pattern(32 * kMiB);
    REQUIRE(cluster.put(bytes).ok());
    for (const NodeId id : {1, 2}) cluster.bus.lines[cluster.link_of(id)].congested = true;
    cluster.freeze(1);
    const Instant begun = cluster.bus.now();
    CHECK(cluster.get() == bytes);
    CHECK(cluster.bus.now() - begun < seconds(3));
  }

  TEST_CASE("a handshake that takes too long on a congested line costs no copy") {
    FakeCluster cluster(2, 2, 4 * kMiB);
    for (const NodeId id : {1, 2}) {
      cluster.nodes[id].latency = seconds(100);
      cluster.bus.lines[cluster.link_of(id)].congested = true;
    }
    cluster.bus.after(seconds(10), [&] {
      for (const NodeId id : {1, 2}) cluster.nodes[id].latency = milliseconds(2);
      for (const NodeId id : {1, 2}) cluster.client.link_down(cluster.link_of(id));
    });
    const auto put = cluster.put(pattern(kMiB));
    REQUIRE_MESSAGE(put.ok(), put.error().text);
    CHECK(put->copies_min == 2);
    CHECK(cluster.logged("storage node failed, using others") == 0);
  }

  TEST_CASE("a frozen node behind a congested line leaves time for another node") {
    FakeCluster cluster(2, 2, 4 * kMiB);
    for (const NodeId id : {1, 2}) cluster.bus.lines[cluster.link_of(id)].congested = true;
    cluster.freeze(1);
    TransferOptions options;
    options.deadline = seconds(15);
    CHECK(cluster.put(pattern(kMiB), options).ok());
    CHECK(cluster.logged("storage node failed, using others") == 1);
  }

  TEST_CASE("a node that freezes behind a slow line is given up when nothing moves any more") {
    SlowCluster cluster;
    bool frozen = false;
    cluster.on_part = [&](NodeId node, const WriteBlock& part) {
      cluster.occupy(node);
      if (part.offset == 2 * kMiB && !std::exchange(frozen, true)) cluster.freeze(node);
    };
    const auto put = cluster.put(pattern(4 * kMiB));
    CHECK(put.ok());
    CHECK(cluster.logged("storage node failed, using others") == 1);
  }
}

}  // namespace
}  // namespace dfs
