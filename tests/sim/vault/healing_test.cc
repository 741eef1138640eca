// The healing of objects that the vault lacks, while an earlier point has their content.
#include "tests/sim/vault/proof_rig.h"

namespace dfs::sim::everything {

namespace {

struct HealingRig : ProofRig {
  explicit HealingRig(Duration unreadable_patience = 1h) {
    site.stage.cluster.vault.unreadable_patience = unreadable_patience;
    head().kill(Crash::process);
    head().start();
  }

  // The point has these files in its table. The vault never gets their packs.
  void save_waiting_files(const AddVault& request = {}) {
    steer("pack", TaskAction::pause);
    for (const std::string top : {"/", "/secret/"}) {
      for (const char* name : {"a", "b", "c"}) store(top + name, 9000);
    }
    begin(request);
    steer("vault", TaskAction::pause);
  }
  void pack() {
    steer("pack", TaskAction::resume);
    wait(3s);
    REQUIRE(site.ask(GetPacking{}).waiting == 0);
  }

  // One file of each kind in /d. The vault never gets the objects that they get later.
  void save_directory(const AddVault& request = {}) {
    site.ask(MakeDir{"/d"});
    store("/d/parts", 2 * kPartBytes + 5);
    store("/d/packed", 9000);
    store("/d/edited", 200'000);
    wait(3s);
    steer("pack", TaskAction::pause);
    store("/d/waiting", 9000);
    write_inside("/d/edited", 'x');
    files["/d/edited"].replace(100, 50, 50, 'x');
    begin(request);
    steer("vault", TaskAction::pause);
  }
  // Each file gets its own, encrypted objects. The former ones die.
  void encrypt_directory() {
    site.ask(Rename{"/d", "/secret/d"});
    for (auto& [path, bytes] : std::exchange(files, {})) files["/secret" + path] = bytes;
    wait(10s);
    pack();
    site.ask(ForgetHistory{"/"});
    wait(3s);
    check_encryption();
  }
  void check_encryption() {
    for (const auto& file : files) {
      CHECK(site.ask(Stat{file.first}).info.encrypted);
      CHECK(pools_of(file.first) == std::set<std::string>{"secret"});
    }
  }

  // The vault lacks the healed objects too, so the second loss needs the same point.
  void lose_and_heal_twice() {
    for (int loss = 0; loss < 2; ++loss) {
      lose_all_blocks();
      wait(1min);
      check_files();
    }
  }
  void check_that_vault_catches_up() {
    steer("vault", TaskAction::resume);
    point();
    for (const char* prefix : {"saved-source/", "saved-kept-point/", "saved-ranges/"})
      CHECK_MESSAGE(rows_with(prefix) == 0, prefix);
    site.restore(site.drill.cluster());
    check_files();
  }
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE_FIXTURE(HealingRig, "the healing takes the members of a first pack from a point") {
    save_waiting_files();
    pack();
    SUBCASE("at once") {}
    SUBCASE("after a repack") {
      repack();
    }
    lose_and_heal_twice();
    check_that_vault_catches_up();
  }

  TEST_CASE_FIXTURE(HealingRig, "the healing takes the own objects of a file from a point") {
    bool compresses = false;
    SUBCASE("of plain content") {}
    SUBCASE("of compressed content") {
      compresses = true;
      set_compression(PoolSwitch::on);
    }
    save_directory();
    encrypt_directory();
    lose_and_heal_twice();
    check_encryption();
    CHECK(seal_of("/secret/d/parts").compression.is_set() == compresses);
    check_that_vault_catches_up();
  }

  TEST_CASE_FIXTURE(HealingRig, "the healing takes what a move has taken out of shared content") {
    site.use_pool({.name = "thin", .replicas = 1, .encrypted = true}, "/thin");
    site.ask(MakeDir{"/secret/copies"});
    for (const size_t size : {size_t{9000}, size_t{2 * kPartBytes + 5}}) {
      store("/secret/" + std::to_string(size), size);
      wait(3s);
      copy("/secret/" + std::to_string(size), "/secret/copies/" + std::to_string(size));
    }
    begin();
    steer("vault", TaskAction::pause);
    site.ask(MovePath{"/secret/copies", "thin"});
    wait(10s);
    REQUIRE(site.ask(ListMoves{}).orders.back().state == MoveState::done);
    SUBCASE("as it is") {}
    SUBCASE("after a move into another format") {
      site.ask(SetPool{.name = "thin", .compress = PoolSwitch::on});
      site.ask(MovePath{"/secret/copies", "thin"});
      wait(10s);
    }
    lose_and_heal_twice();
    for (const auto& file : files) {
      const char* const pool = file.first.contains("copies") ? "thin" : "secret";
      CHECK(pools_of(file.first) == std::set<std::string>{pool});
    }
    check_that_vault_catches_up();
  }

  TEST_CASE_FIXTURE(HealingRig, "the healing gives no file the bytes of its former version") {
    save_directory();
    write_inside("/d/parts", 'y');
    encrypt_directory();
    files.erase("/secret/d/parts");
    lose_and_heal_twice();
    CHECK(!site.get("/secret/d/parts"));
  }

  TEST_CASE_FIXTURE(HealingRig, "a restore of missing files mends first packs and own objects") {
    steer("fetch", TaskAction::pause);
    RestoreFromVault wish{.missing = true};
    SUBCASE("a first pack") {
      save_waiting_files();
      pack();
    }
    SUBCASE("own objects") {
      save_directory();
      encrypt_directory();
      wish = {.path = "/d", .to = "/secret/d", .missing = true};
    }
    lose_all_blocks();
    REQUIRE(!site.get(files.begin()->first));
    restore(wish);
    check_files();
  }

  TEST_CASE("the point that a healing needs outlives the kept time") {
    HealingRig rig(5s);
    rig.steer("fetch", TaskAction::pause);
    rig.save_directory({.keep_ms = 1000});
    rig.site.drill.watch.reset();
    rig.encrypt_directory();
    rig.lose_all_blocks();
    rig.steer("vault", TaskAction::resume);
    rig.wait(1min);
    REQUIRE(rig.site.status().vault.unreadable_objects > 0);
    rig.site.check();
    SUBCASE("in the living cluster") {}
    SUBCASE("after a restore of the cluster") {
      rig.site.restore(rig.site.drill.cluster());
    }
    rig.steer("fetch", TaskAction::resume);
    rig.wait(1min);
    rig.check_files();
    CHECK(rig.site.check().deleted_points > 0);
  }

  TEST_CASE("a member that no point has stops neither the healing of others nor the pruning") {
    HealingRig rig(5s);
    rig.save_waiting_files({.keep_ms = 1000});
    rig.site.drill.watch.reset();
    rig.store("/late", 9000);
    rig.files.erase("/late");
    rig.pack();
    rig.lose_all_blocks();
    rig.wait(1min);
    rig.check_files();
    CHECK(!rig.site.get("/late"));
    rig.steer("vault", TaskAction::resume);
    rig.wait(1min);
    CHECK(rig.site.check().deleted_points > 0);
  }
}

}  // namespace dfs::sim::everything
