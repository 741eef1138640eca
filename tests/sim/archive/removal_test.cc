// The removal of a node whose copy of the archive is the only current one.
#include <doctest/doctest.h>

#include "actors/client/maintenance.h"
#include "tests/sim/checkers.h"
#include "tests/sim/cluster.h"
#include "tests/sim/sim_bus.h"
#include "tests/sim/world.h"

namespace dfs::sim {

namespace {

using std::chrono::seconds;

constexpr NodeId kLeaving = 1;
constexpr NodeId kStaying = 2;

Options with_two_nodes(uint32_t heads) {
  Options options;
  options.heads = heads;
  options.storages = 2;
  options.replicas = 1;
  return options;
}

enum class Trouble { full, hangs };

// The node that stays cannot write its archive, and the other one is being drained.
class LastArchive {
 public:
  explicit LastArchive(Trouble trouble = Trouble::full, uint32_t heads = 1)
      : options_(with_two_nodes(heads)), world_(options_.seed), cluster_(world_, options_) {
    cluster_.start_all();
    REQUIRE(Checkers(world_, cluster_, options_, findings_).wait_until_healthy(kPatience));
    world_.run_for(seconds(5));
    trouble == Trouble::full ? fill_archive() : hang_archive();
    REQUIRE(run(client().change_node(kLeaving, NodeAction::drain)));
    world_.run_for(seconds(trouble == Trouble::full ? 10 : 25));  // a write fails after 20 s
    REQUIRE(current_copies() == std::vector{kLeaving});
  }

  void mend_disk() {
    staying().disk().fault = nullptr;
    staying().release_disk();
  }
  void change_leader() {
    cluster_.leader()->stop();
    REQUIRE(world_.run_until([&] { return cluster_.leader() != nullptr; }, kPatience));
  }
  std::vector<NodeId> current_copies() { return run(client().status())->archive.nodes; }
  Result<ChangeNodeReply> remove(Duration wait) {
    return run(remove_drained_node(client(), kLeaving, wait));
  }
  Duration now() const { return world_.now(); }
  Duration archive_patience() const { return options_.archive.patience; }

 private:
  static constexpr Duration kPatience = seconds(300);

  Client& client() { return Cluster::client(cluster_.checker()); }
  Process& staying() {
    Process& first = *cluster_.storages().front();
    const bool is_it = first.bus().address() == "storage/" + std::to_string(kStaying);
    return is_it ? first : *cluster_.storages().back();
  }
  void fill_archive() {
    staying().disk().fault = [](SimDisk::Operation operation, const std::string& path) {
      const bool fails =
          operation == SimDisk::Operation::write && path.find("/archive/") != path.npos;
      return fails ? Error{Code::no_space, "the disk is full"} : Result<void>();
    };
  }
  void hang_archive() { staying().hang_disk(Cluster::storage_directory(0) + "/archive"); }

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

void check_waits_for_the_disk(LastArchive& scene) {
  const Result<ChangeNodeReply> refused = scene.remove(seconds(5));
  REQUIRE_FALSE(refused);
  CAPTURE(refused.error().text);
  CHECK(refused.error().text.find("no other node has a current archive") != std::string::npos);
  scene.mend_disk();
  REQUIRE(scene.remove(seconds(15)));
  CHECK(scene.now() < scene.archive_patience());
  CHECK(std::ranges::count(scene.current_copies(), kStaying) == 1);
}

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("a node is removed only when another one has a current archive") {
    LastArchive scene;
    check_waits_for_the_disk(scene);
  }

  TEST_CASE("a removal waits for an archive whose disk hangs") {
    LastArchive scene(Trouble::hangs);
    check_waits_for_the_disk(scene);
  }

  TEST_CASE("a new leader holds the removal of the last current archive back too") {
    LastArchive scene(Trouble::full, 3);
    scene.change_leader();
    check_waits_for_the_disk(scene);
  }

  TEST_CASE("an archive that keeps failing delays a removal only for the patience") {
    LastArchive scene;
    REQUIRE(scene.remove(scene.archive_patience()));
    CHECK(scene.now() > scene.archive_patience());
  }
}

}  // namespace dfs::sim
