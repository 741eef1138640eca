// The flows over trees, in a simulated cluster whose leader dies while they run.
#include <doctest/doctest.h>

#include <set>

#include "actors/client/ask.h"
#include "actors/client/trees/copy.h"
#include "actors/client/trees/local/sync.h"
#include "actors/client/trees/move.h"
#include "actors/client/trees/remove.h"
#include "actors/client/trees/restore.h"
#include "actors/client/trees/tree_walk.h"
#include "messages/doors/inodes.h"
#include "tests/actors/client/folder.h"
#include "tests/histories.h"
#include "tests/sim/checkers.h"
#include "tests/sim/cluster.h"
#include "tests/sim/world.h"

namespace dfs::sim {

namespace {

namespace fs = std::filesystem;
using Listing = std::map<std::string, std::string>;

Options three_heads_and_a_client(uint64_t seed) {
  Options options;
  options.seed = seed;
  options.heads = 3;
  options.clients = 1;
  return options;
}

class TreeScene {
 public:
  explicit TreeScene(uint64_t seed)
      : options_(three_heads_and_a_client(seed)), world(seed), cluster(world, options_) {
    cluster.start_all();
    REQUIRE(Checkers(world, cluster, options_, findings_).wait_until_healthy(kPatience));
    for (int i = 0; i < 40; ++i) {
      const std::string directory = "tree/d" + std::to_string(i % 3) + "/e" + std::to_string(i % 2);
      fs::create_directories(local.at(directory));
      const std::string bytes(i % 8 == 0 ? 70'000 : static_cast<size_t>(i), static_cast<char>(i));
      write_file(local.at(directory + "/" + std::to_string(i)), bytes);
    }
    fs::create_symlink("d0", local.at("tree/link"));
  }

  Client& client() { return Cluster::client(cluster.checker()); }

  template <class T>
  Result<T> run(Task<Result<T>> flow) {
    std::optional<Result<T>> result;
    world.after({}, &cluster.checker(), [&] { client().scope().spawn(keep(flow, result)); });
    REQUIRE(world.run_until([&] { return result.has_value(); }, kPatience));
    return std::move(*result);
  }

  // The leader dies at some step of the flow.
  template <class T>
  void run_through_election(Task<Result<T>> flow) {
    REQUIRE(world.run_until([&] { return cluster.leader() != nullptr; }, kPatience));
    Process* const leader = cluster.leader();
    const auto delay = std::chrono::microseconds(world.random().below(20'000));
    world.after(delay, [leader] { leader->kill(Crash::process); });
    const Result<T> result = run(std::move(flow));
    if (!result) FAIL_CHECK(result.error().describe());
    world.run_for(delay);
    cluster.start_all();
    world.run_for(std::chrono::seconds(3));
  }

  Listing listing(const std::string& root) {
    Listing all;
    Result<TreeWalk> walk = run(walk_from(client(), root));
    if (!walk) return all;
    while (const std::optional<WalkedEntry> entry = *run(walk->next())) {
      const InodeInfo& info = entry->info;
      all[entry->below(root)] = std::to_string(info.mode) + " " + std::to_string(info.modified_ms) +
                                " " + std::to_string(info.crc32c) + " " + info.target;
    }
    return all;
  }

  trees::Places places(const std::string& here, std::string there) const {
    return {local.at(here), std::move(there)};
  }

  template <class T>
  static Task<void> keep(Task<T>& flow, std::optional<T>& result) {
    result.emplace(co_await flow);
  }

 private:
  static constexpr Duration kPatience = std::chrono::seconds(300);

  const Options options_;
  Findings findings_;

 public:
  Folder local;
  World world;
  Cluster cluster;
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("a tree stays whole through put, copy, move, remove, restore, get and sync") {
    for (uint64_t seed = 1; seed <= histories(3); ++seed) {
      CAPTURE(seed);
      TreeScene scene(seed);
      Client& client = scene.client();
      trees::Tracker tracker;
      scene.run_through_election(trees::put_tree(client, scene.places("tree", "/a"), {}, tracker));
      const Listing wanted = scene.listing("/a");
      REQUIRE(wanted.size() == 51);
      CHECK(tracker.counts.files == 40);

      scene.run_through_election(
          trees::copy(client, {.from = "/a", .to = "/b", .whole = true}, tracker));
      scene.run_through_election(trees::move(client, {"/b", "/c"}));
      CHECK(scene.listing("/c") == wanted);
      scene.run_through_election(trees::remove(client, {"/c", true}));
      CHECK(scene.listing("/c").empty());
      const Result<Moment> before = scene.run(trees::moment_before_removal(client, "/c"));
      REQUIRE(before.ok());
      scene.run_through_election(trees::restore(client, {"/c", *before}, tracker));
      CHECK(scene.listing("/c") == wanted);

      scene.run_through_election(trees::get_tree(client, scene.places("got", "/c"), {}, tracker));
      CHECK(content(scene.local.at("got/d2/e0/8")) == std::string(70'000, '\x08'));
      fs::remove_all(scene.local.at("got/d1"));
      trees::SyncOrder order;
      order.remove = true;
      tracker.counts = {};
      scene.run_through_election(trees::sync(client, scene.places("got", "/a"), order, tracker));
      CHECK(tracker.counts.files == 0);
      CHECK(tracker.counts.removed == 1);
      CHECK(scene.listing("/a").size() == wanted.size() - 16);
    }
  }

  TEST_CASE("a whole copy and a restore keep the hard links inside their tree") {
    TreeScene scene(1);
    Client& client = scene.client();
    trees::Tracker tracker;
    REQUIRE(scene.run(trees::put_tree(client, scene.places("tree", "/a"), {}, tracker)));
    const auto link = [&](const char* of, const char* at) {
      REQUIRE(scene.run(ask_monitor(client, AddName{{kRootIno, of}, {kRootIno, at}})).ok());
    };
    link("/a/d0/e0/0", "/a/d1/second");
    link("/a/d0/e0/0", "/a/third");
    link("/a/d0/e0/0", "/outside");
    link("/a/link", "/a/link-too");
    const auto info = [&](const std::string& path) {
      return scene.run(ask_within(client, Stat{path}, Duration::zero()))->info;
    };
    const auto check_links = [&](const std::string& top) {
      CAPTURE(top);
      CHECK(info(top + "/d0/e0/0").links == 3);
      CHECK(info(top + "/third").ino == info(top + "/d1/second").ino);
      CHECK(info(top + "/link-too").ino == info(top + "/link").ino);
    };
    scene.run_through_election(
        trees::copy(client, {.from = "/a", .to = "/b", .whole = true}, tracker));
    check_links("/b");
    REQUIRE(scene.run(trees::copy(client, {.from = "/a", .to = "/plain"}, tracker)));
    CHECK(info("/plain/third").links == 1);

    // One name is gone, and another one is a file of its own now.
    REQUIRE(scene.run(client.create_snapshot("s", "/b")).ok());
    REQUIRE(scene.run(trees::remove(client, {"/b/d0/e0/0"})).ok());
    REQUIRE(scene.run(trees::move(client, {"/plain/d1/e1/1", "/b/third"})).ok());
    REQUIRE(scene.run(trees::restore(client, {"/b", {0, 0, "s"}}, tracker)));
    check_links("/b");
    tracker.counts = {};
    REQUIRE(scene.run(trees::restore(client, {"/b", {0, 0, "s"}}, tracker)));
    CHECK(tracker.counts.files == 0);

    // The first name keeps another file, so the next one takes its place.
    REQUIRE(scene.run(client.make_dir(MakeDir{"/c/d0/e0", true})).ok());
    REQUIRE(scene.run(trees::move(client, {"/plain/d2/e0/2", "/c/d0/e0/0"})).ok());
    REQUIRE(scene.run(trees::copy(client, {"/a", "/c", {}, trees::Existing::keep, true}, tracker)));
    CHECK(info("/c/d0/e0/0").size == 2);
    CHECK(info("/c/third").size == 70'000);
    CHECK(info("/c/third").links == 2);
  }

  TEST_CASE("a whole copy and a restore write through no hard link of another file") {
    TreeScene scene(1);
    Client& client = scene.client();
    trees::Tracker tracker;
    REQUIRE(scene.run(trees::put_tree(client, scene.places("tree", "/a"), {}, tracker)));
    const auto info = [&](const std::string& path) {
      return scene.run(ask_within(client, Stat{path}, Duration::zero()))->info;
    };
    const auto relink = [&](const std::string& of, const std::string& at) {
      (void)scene.run(trees::remove(client, {at}));
      REQUIRE(scene.run(ask_monitor(client, AddName{{kRootIno, of}, {kRootIno, at}})).ok());
    };
    const std::string large = "/a/d0/e0/0";
    const std::string small = "/a/d2/e0/2";
    const std::string twin = "/a/twin";
    const std::string third = "/a/d1/e1/1";
    REQUIRE(scene.run(trees::copy(client, {large, twin}, tracker)));
    REQUIRE(scene.run(trees::copy(client, {large, "/outside"}, tracker)));
    REQUIRE(scene.run(client.create_snapshot("s", "/a")).ok());
    const InodeInfo outside = info("/outside");
    const uint64_t third_size = info(third).size;
    const Moment then{0, 0, "s"};
    for (int way = 0; way < 3; ++way) {
      CAPTURE(way);
      relink(large, small);
      relink(large, twin);  // it has the same content
      relink("/outside", third);
      if (way == 0) REQUIRE(scene.run(trees::restore(client, {"/a", then}, tracker)));
      if (way == 1) {
        REQUIRE(scene.run(
            trees::copy(client, {.from = "/a", .to = "/a", .at = then, .whole = true}, tracker)));
      }
      if (way == 2) {
        REQUIRE(scene.run(trees::restore(client, {third, then}, tracker)));
        REQUIRE(scene.run(trees::restore(client, {small, then}, tracker)));
      }
      CHECK(info(large).size == 70'000);
      CHECK(info(large).links == (way == 2 ? 2 : 1));
      CHECK(info(small).size == 2);
      CHECK(info(third).size == third_size);
      CHECK(info("/outside").version == outside.version);
      CHECK(info("/outside").links == 1);
    }
  }

  TEST_CASE("a flow over a tree gives up once when the cluster is away") {
    TreeScene scene(1);
    trees::Tracker tracker;
    size_t failures = 0;
    tracker.failed = [&](const std::string&, const Error&) { ++failures; };
    tracker.did = [&](const trees::Step&) {
      if (tracker.counts.files != 1) return;
      for (Process* head : scene.cluster.monitors()) {
        scene.world.after({}, [head] { head->freeze(); });
      }
    };
    const Result<void> put =
        scene.run(trees::put_tree(scene.client(), scene.places("tree", "/a"), {}, tracker));
    CHECK(is_retryable(put.code()));
    CHECK(tracker.away);
    CHECK(failures == 1);
    CHECK(tracker.counts.files < 40);
  }

  TEST_CASE("a flow over a tree waits while its tracker is behind") {
    TreeScene scene(1);
    trees::Tracker tracker;
    REQUIRE(scene.run(trees::put_tree(scene.client(), scene.places("tree", "/a"), {}, tracker)));
    const Duration until = scene.world.now() + std::chrono::seconds(5);
    size_t steps_meanwhile = 0;
    trees::Tracker slow;
    slow.is_behind = [&] { return slow.counts.files > 0 && scene.world.now() < until; };
    slow.did = [&](const trees::Step&) { steps_meanwhile += scene.world.now() < until ? 1 : 0; };
    trees::TransferOrder order;
    order.transfer.jobs = 1;
    CHECK(scene.run(trees::get_tree(scene.client(), scene.places("got", "/a"), order, slow)));
    CHECK(slow.counts.files == 40);
    CHECK(steps_meanwhile <= 8);  // the files that were under way
  }

  TEST_CASE("a move across a quota loses no write, whenever it comes") {
    TreeScene scene(1);
    Client& client = scene.client();
    Process& other = *scene.cluster.clients().front();
    REQUIRE(scene.run(client.make_dir("/q", false)));
    REQUIRE(scene.run(client.set_quota({.path = "/q", .set_bytes = true, .bytes = 1 << 30})));
    scene.world.run_for(std::chrono::seconds(10));
    std::set<std::string> outcomes;
    for (int ms = 0; !outcomes.contains("too late"); ms += 7) {
      CAPTURE(ms);
      const std::string to = "/" + std::to_string(ms);
      const std::string from = "/q" + to;
      REQUIRE(scene.run(client.make_dir(from + "/sub", true)));
      std::optional<Result<MakeDirReply>> late;
      Task<Result<MakeDirReply>> write = Cluster::client(other).make_dir(from + "/late", false);
      scene.world.after(std::chrono::milliseconds(ms), &other, [&] {
        Cluster::client(other).scope().spawn(TreeScene::keep(write, late));
      });
      const Result<void> moved = scene.run(trees::move_across_quotas(client, {from, to}));
      REQUIRE(scene.world.run_until([&] { return late.has_value(); }, std::chrono::seconds(60)));
      CHECK((moved || moved.code() == Code::conflict));
      CHECK(scene.listing(moved ? to : from).size() == (*late ? 3 : 2));
      CHECK(scene.listing(moved ? from : to).empty());
      outcomes.insert(!*late ? "too late" : moved ? "in time" : "noticed");
    }
    CHECK(outcomes.contains("noticed"));
    for (const auto& entry : scene.listing("/")) CHECK_FALSE(entry.first.ends_with(".zdfs-part"));
  }
}

}  // namespace dfs::sim
