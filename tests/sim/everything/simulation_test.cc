// Whole histories with everything on. Each seed that ever found a fault stays here.
#include "tests/sim/everything/simulation.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <set>

namespace dfs::sim::everything {

namespace {

Report check_scenario(const Scenario& scenario) {
  CAPTURE(scenario.options.seed);
  CAPTURE(scenario.describe());
  Report report = simulate(scenario);
  for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
  return report;
}

// Each seed has a part of what is rare, so a few of them have it all.
Scenario crowded_scenario(uint64_t seed) {
  const uint64_t turn = seed % 3;
  for (uint64_t drawn = seed * 1000;; ++drawn) {
    Scenario scenario = draw_scenario(drawn);
    const bool fits = turn == 0   ? scenario.nearly_full && scenario.quota_bytes > 0
                      : turn == 1 ? scenario.rescues == std::vector{Rescue::backup}
                                  : scenario.rescues == std::vector{Rescue::archive} &&
                                        scenario.loses_moved_copy && scenario.options.log_ins;
    if (!fits) continue;
    scenario.move_rules = turn == 0;
    scenario.move_orders = turn == 1;
    scenario.transitions = turn == 2;
    return scenario;
  }
}

}  // namespace

TEST_SUITE("sim") {
  // It takes many minutes with sanitizers, so it belongs to test.sh --release.
  TEST_CASE("with everything on, each job and each rare path runs, and nothing is lost" *
            doctest::skip(std::getenv("DFS_SOAK") == nullptr)) {
    std::set<std::string> unseen = {
        "checked: a directory",
        "checked: a file",
        "checked: a file against its pool",
        "checked: a file in history",
        "checked: a file of a snapshot",
        "checked: a version",
        "endings: a full cluster has room again",
        "endings: all space is back",
        "exile: a late change arrives",
        "exile: bytes are rescued",
        "exile: changes are queued",
        "exile: later work stays",
        "expired: a file",
        "expired: a version",
        "formats: a member has frames",
        "formats: a move compresses",
        "formats: a move encrypts anew",
        "formats: a move expands",
        "formats: a move replaces a successor",
        "formats: a move stays in its pool",
        "formats: a rebuild finds both formats of a file",
        "formats: a writer compresses",
        "formats: a writer compresses and encrypts",
        "formats: a writer compresses for a code",
        "formats: content does not shrink",
        "harms: a disk is lost right after a move",
        "jobs: a node deletes a moved block",
        "jobs: a small file is packed",
        "jobs: a small file is rewritten",
        "jobs: a small file moves",
        "jobs: an object moves, with orders alone",
        "jobs: an object moves, with rules alone",
        "jobs: an object moves, with transitions alone",
        "jobs: an order is aborted",
        "jobs: an order is done",
        "operator: change the sealing key",
        "operator: forget history",
        "places: a copy shares its content",
        "places: a file gets a key",
        "places: content follows its file",
        "refused: no_space",
        "refused: over_quota",
        "renamed: a bucket",
        "renamed: into the buckets",
        "renamed: out of the buckets",
        "restores: from the archive",
        "restores: from the backup",
        "restores: moved content is found",
        "through: S3",
        "through: a token with --below",
        "through: dfsctl",
        "through: mount",
        "through: write-back mount",
        "users: make a hard link",
    };
    for (uint64_t seed = 1; seed <= 40 && !unseen.empty(); ++seed) {
      const Report report = check_scenario(crowded_scenario(seed));
      for (const auto& [name, times] : report.findings.tally) {
        if (times > 0) unseen.erase(name);
      }
    }
    for (const std::string& name : unseen) FAIL_CHECK("it never happened: " << name);
  }

  TEST_CASE("with everything on, seeds that found a fault find none any more") {
    check_scenario(draw_scenario(135));   // repairs took the room that a new pack needs
    check_scenario(draw_scenario(125));   // a new pack fitted into the node, but into no directory
    check_scenario(draw_scenario(163));   // repairs left a small disk no room for any new pack
    check_scenario(draw_scenario(398));   // a put that had waited for room said `unavailable`
    check_scenario(draw_scenario(577));   // the simulation did not resume a stopped rebalance
    check_scenario(draw_scenario(785));   // the watch took a surplus copy for a moved one
    check_scenario(draw_scenario(1841));  // a slot that had moved to a dead node waited for it
    check_scenario(draw_scenario(222566664000388));  // the archive still lacked the drilled users
    check_scenario(draw_scenario(222566664000503));  // the users' files left a move no room
    check_scenario(draw_scenario(110068957000301));  // the same on the disks of one class
    check_scenario(draw_scenario(75146292000069));   // the cluster's id came from an empty table
    check_scenario(draw_scenario(75146292000205));   // a repair waited for room that it had
    check_scenario(draw_scenario(99871593000005));   // a lost version had the id of a promised one
    check_scenario(draw_scenario(63450018000221));   // a moved pack needed a third of a directory
    check_scenario(draw_scenario(49835632000893));   // a group moved to and fro for ever
    check_scenario(draw_scenario(34035162000772));   // a group left a full node for a fuller one
    check_scenario(draw_scenario(34035162000800));   // a stop left too few nodes with a free SSD
    check_scenario(draw_vault_scenario(1832));       // the watch judged a deletion by another block
    check_scenario(draw_vault_scenario(1855));       // two attempts gave a block different headers
  }

  TEST_CASE("with everything on, a seed gives the same history each time") {
    const Scenario scenario = draw_scenario(6);
    CHECK(simulate(scenario).trace_hash == simulate(scenario).trace_hash);
  }
}

}  // namespace dfs::sim::everything
