// `history forget` of removed trees whose files have several names.
#include "tests/sim/vault/proof_rig.h"

namespace dfs::sim::everything {

namespace {

struct LinksRig : ProofRig {
  LinksRig() {
    for (const char* path : {"/d", "/d/below", "/e"}) site.ask(MakeDir{path});
    store("/d/file", 200'000);
  }

  void link(const std::string& path) { site.ask(AddName{{kRootIno, "/d/file"}, {kRootIno, path}}); }
  Moment now() { return {site.ask(Stat{"/"}).freshness.applied}; }
  void forget(const std::string& path) {
    site.ask(ForgetHistory{path});
    steer("prune", TaskAction::resume);
    wait(5s);
    CHECK(audit(head().table()) == "");
  }
  uint64_t live_objects() {
    return Rows(head().table()).require<ContentRow>(keys::content())->live;
  }
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE_FIXTURE(LinksRig, "forgetting a removed tree ends the content of its hard links") {
    std::vector<std::string> names = {"/d/below/twin", "/e/twin"};
    Duration pause = 0s;
    SUBCASE("in one directory") {
      names = {"/d/twin"};
    }
    SUBCASE("in two trees, before their pruning") {
      steer("prune", TaskAction::pause);
    }
    SUBCASE("in two trees, after their pruning") {
      pause = 5s;
    }
    for (const std::string& name : names) link(name);
    const Moment before = now();
    for (const char* tree : {"/d", "/e"}) {
      site.remove(tree);
      wait(pause);
    }
    forget("/");
    CHECK(live_objects() == 0);
    CHECK(!site.get("/d/file", before));
    for (const std::string& name : names) CHECK(!site.get(name, before));
  }

  TEST_CASE_FIXTURE(LinksRig, "forgetting a removed tree leaves the other names of its files") {
    link("/e/twin");
    const Moment before = now();
    site.remove("/d");
    wait(5s);
    const Moment later = now();
    SUBCASE("that are still there") {
      forget("/d");
      CHECK(site.has("/e/twin", files["/d/file"]));
    }
    SUBCASE("that were removed later") {
      site.remove("/e/twin");
      forget("/d");
    }
    CHECK(!site.get("/d/file", before));
    CHECK(site.has("/e/twin", files["/d/file"], later));
  }
}

}  // namespace dfs::sim::everything
