// A file that comes back from the vault has the pool of its new directory.
#include "tests/sim/vault/proof_rig.h"

namespace dfs::sim::everything {

namespace {

struct PoolsRig : ProofRig {
  PoolsRig() { site.use_pool({.name = "thin", .replicas = 1}, "/thin"); }

  void store_sizes(const std::string& directory) {
    site.must(client().make_dir(directory, true));
    for (const size_t size : kSizes) store(directory + "/" + std::to_string(size), size);
    wait(3s);
  }
  void move(const std::string& path, const std::string& pool) {
    site.ask(MovePath{path, pool});
    wait(8s);
    REQUIRE(site.ask(ListMoves{}).orders.back().state == MoveState::done);
  }
  void lose(const std::string& path) {
    site.remove(path);
    site.ask(ForgetHistory{"/"});
    wait(5s);
  }
  // No file may follow afterwards.
  void restore_at_once(const RestoreFromVault& wish) {
    steer("move", TaskAction::pause);
    bucket.requests.clear();
    restore(wish);
  }
  void check_restored(const std::string& from, const std::string& to, const std::string& pool) {
    for (const size_t size : kSizes) {
      const std::string name = "/" + std::to_string(size);
      CAPTURE(to + name);
      CHECK(pools_of(to + name) == std::set<std::string>{pool});
      CHECK(site.has(to + name, files.at(from + name)));
    }
    CHECK(audit(head().table()) == "");
  }

  static constexpr size_t kSizes[] = {9000, 200'000, 2 * kPartBytes + 5};
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE_FIXTURE(PoolsRig, "a restore to another pool copies the content that is still there") {
    std::string from = "/thin/d";
    SUBCASE("from the pool of its directory") {
      store_sizes(from);
    }
    SUBCASE("from a pool that the vault leaves out") {
      site.ask(SetPoolVault{"thin", true});
      store_sizes(from);
    }
    SUBCASE("from the pool of a move") {
      store_sizes(from = "/d");
      move(from, "thin");
    }
    begin();
    restore_at_once({.path = from, .to = "/copy"});
    check_restored(from, "/copy", "default");
    restore_at_once({.path = from, .to = "/secret/copy"});
    check_restored(from, "/secret/copy", "secret");
    CHECK(bucket.count_requests("GET objects/") == 0);
    check_restored(from, from, "thin");
  }

  TEST_CASE_FIXTURE(PoolsRig,
                    "restored content keeps the pool of a move unless that is less safe") {
    site.use_pool({.name = "cold"}, "/cold");
    for (const std::string pool : {"thin", "cold"}) {
      store_sizes("/d/" + pool);
      move("/d/" + pool, pool);
    }
    begin();
    steer("vault", TaskAction::pause);
    lose("/d");
    restore_at_once({.path = "/d", .to = "/copy"});
    check_restored("/d/thin", "/copy/thin", "default");
    check_restored("/d/cold", "/copy/cold", "cold");
    restore_at_once({.path = "/d"});
    steer("move", TaskAction::resume);
    wait(10s);
    check_restored("/d/thin", "/d/thin", "thin");
  }

  TEST_CASE_FIXTURE(PoolsRig, "restored content gets the compression of its pool") {
    site.use_pool({.name = "small", .compress = PoolSwitch::on}, "/small");
    store_sizes("/d");
    store_sizes("/small/d");
    begin();
    steer("vault", TaskAction::pause);
    SUBCASE("from the nodes") {}
    SUBCASE("from the vault") {
      lose("/d");
      lose("/small/d");
    }
    restore({.path = "/d", .to = "/small/copy"});
    restore({.path = "/small/d", .to = "/copy"});
    wait(10s);
    check_restored("/d", "/small/copy", "small");
    check_restored("/small/d", "/copy", "default");
    CHECK(seal_of("/small/copy/200000").compression.is_set());
    CHECK(!seal_of("/copy/200000").compression.is_set());
  }

  TEST_CASE_FIXTURE(PoolsRig, "content that goes into several pools comes from the vault once") {
    std::vector<std::string> pools = {"default", "secret", "thin"};
    size_t fillers = 0;
    SUBCASE("first into a plain pool") {}
    SUBCASE("first into an encrypted pool") {
      std::swap(pools[0], pools[1]);
    }
    SUBCASE("on several pages") {
      std::swap(pools[0], pools[1]);
      fillers = 520;
    }
    store_sizes("/d/0");
    for (size_t i = 0; i < pools.size(); ++i) {
      const std::string directory = "/d/" + std::to_string(i);
      if (i > 0) site.ask(MakeDir{directory});
      for (const size_t size : kSizes) {
        const std::string name = "/" + std::to_string(size);
        if (i > 0) copy("/d/0" + name, directory + name);
      }
      CopyFile filler;
      filler.from = "/d/0/" + std::to_string(kSizes[2]);
      for (size_t n = 0; n < fillers; ++n) {  // they fill a page
        filler.to = directory + "/filler-" + std::to_string(n);
        site.ask(filler);
      }
    }
    for (size_t i = 0; i < pools.size(); ++i)
      site.ask(
          SetAttributes{.path = "/d/" + std::to_string(i), .set_pool = true, .pool = pools[i]});
    begin();
    steer("vault", TaskAction::pause);
    lose("/d");
    restore_at_once({.path = "/d"});
    check_each_key_came_once();
    for (size_t i = 0; i < pools.size(); ++i) {
      const std::string directory = "/d/" + std::to_string(i);
      check_restored("/d/0", directory, pools[i]);
      CHECK((seal_of(directory + "/200000").cipher != Cipher::none) == (pools[i] == "secret"));
    }
  }
}

}  // namespace dfs::sim::everything
