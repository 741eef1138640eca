// What `restore-heads` and `vault status` call lost while a storage node gives no answer.
#include "actors/client/recovery/lost_content.h"

#include <doctest/doctest.h>

#include <set>

#include "actors/client/memory_files.h"
#include "actors/client/recovery/restore_heads.h"
#include "tests/sim/checkers.h"
#include "tests/sim/cluster.h"
#include "tests/sim/world.h"

namespace dfs::sim {

namespace {

using std::chrono::seconds;
using Paths = std::set<std::string>;

Options with_one_node() {
  Options options;
  options.storages = 1;
  options.replicas = 1;
  return options;
}

// One node has the only copy of a file, and of its former version.
class OnlyCopy {
 public:
  OnlyCopy() : options_(with_one_node()), world_(options_.seed), cluster_(world_, options_) {
    cluster_.start_all();
    REQUIRE(Checkers(world_, cluster_, options_, findings_).wait_until_healthy(kPatience));
    for (const char filling : {'a', 'b'}) {
      const auto content = std::make_shared<MemorySource>(std::string(300'000, filling));
      REQUIRE(run(client().put(content, "/file", {})));
    }
  }

  // The heads still hear the node.
  void cut_off_client() {
    world_.network().partition(cluster_.checker().machine(), node().machine());
  }
  void heal_after(Duration pause) {
    world_.after(pause, nullptr, [this] { world_.network().heal(); });
  }
  void kill_node() { node().kill(Crash::machine); }

  Result<RestoreSummary> check_as_restore() {
    RestoreOptions options{.nodes = 1};
    options.missing = [this](const std::string& path) { named.insert(path); };
    options.missing_former = [this](const FsckFinding& lost) { named.insert(lost.path + "@"); };
    return run(restore_heads(client(), options));
  }
  Result<FsckSummary> check_as_vault() {
    return run(find_lost_content(client(), DownNodes::may_hold_blocks,
                                 [this](const FsckFinding& lost) { named.insert(lost.path); }));
  }
  bool health_names_missing_files() {
    return run(client().status())->reason.contains("since the restore");
  }

  Paths named;

 private:
  static constexpr Duration kPatience = seconds(300);

  Client& client() { return Cluster::client(cluster_.checker()); }
  Process& node() { return *cluster_.storages().front(); }

  template <class T>
  Result<T> run(Task<Result<T>> flow) {
    std::optional<Result<T>> result;
    client().scope().spawn(keep(std::move(flow), result));
    REQUIRE(world_.run_until([&] { return result.has_value(); }, kPatience));
    return std::move(*result);
  }
  template <class T>
  static Task<void> keep(Task<T> flow, std::optional<T>& result) {
    result.emplace(co_await flow);
  }

  const Options options_;
  Findings findings_;
  World world_;
  Cluster cluster_;
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("a restore calls no file missing whose node answers late") {
    OnlyCopy scene;
    scene.cut_off_client();
    scene.heal_after(seconds(20));
    const Result<RestoreSummary> checked = scene.check_as_restore();
    REQUIRE(checked);
    CHECK(checked->files == 1);
    CHECK(checked->missing == 0);
    CHECK(scene.named.empty());
    CHECK_FALSE(scene.health_names_missing_files());
  }

  TEST_CASE("a restore names a node that is up and stays silent, and no file") {
    OnlyCopy scene;
    scene.cut_off_client();
    const Result<RestoreSummary> checked = scene.check_as_restore();
    REQUIRE(checked.code() == Code::unavailable);
    CHECK(checked.error().text.starts_with("storage/1 does not answer"));
    CHECK(scene.named.empty());
    CHECK_FALSE(scene.health_names_missing_files());
  }

  TEST_CASE("a restore names the files of a node that has just died") {
    OnlyCopy scene;
    scene.kill_node();
    const Result<RestoreSummary> checked = scene.check_as_restore();
    REQUIRE(checked);
    CHECK(checked->missing == 2);
    CHECK(scene.named == Paths{"/file", "/file@"});
    CHECK(scene.health_names_missing_files());
  }

  TEST_CASE("the vault is not blamed for the files of a node that is down") {
    OnlyCopy scene;
    scene.kill_node();
    CHECK(scene.check_as_vault().code() == Code::unavailable);
    CHECK(scene.named.empty());
  }
}

}  // namespace dfs::sim
