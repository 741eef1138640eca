// Whole histories of a cluster. Each seed that ever found a fault stays here, with what it found.
#include "tests/sim/simulation.h"

#include <doctest/doctest.h>

#include <set>

#include "tests/histories.h"
#include "tests/sim/archive/simulation.h"
#include "tests/sim/servers/simulation.h"

using namespace dfs;
using namespace dfs::sim;

namespace {

void check_seed(uint64_t seed, Options (*draw)(uint64_t) = draw_options) {
  const Options options = draw(seed);
  CAPTURE(seed);
  CAPTURE(options.describe());
  const Report report = simulate(options);
  for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
  CHECK(report.findings.operations > 0);
  CHECK(report.findings.files_checked > 0);
}

void check_restore(uint64_t seed) {
  CAPTURE(seed);
  const Findings findings = simulate_loss_of_heads(draw_archive_options(seed), false).findings;
  for (const std::string& fault : findings.faults) FAIL_CHECK(fault);
  CHECK(findings.files_checked > 0);
}

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("a cluster in fair weather does all that its clients ask for") {
    Options options;
    options.seed = 11;
    options.file_bytes_max = 1 << 20;
    REQUIRE_FALSE(options.faulty());
    const Report report = simulate(options);
    for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
    CHECK(report.findings.unknown == 0);
    CHECK(report.findings.files_checked > 0);
    CHECK(report.findings.blocks_checked > 0);
  }

  TEST_CASE("one storage node lost is no error and no long wait for anybody") {
    for (uint64_t seed = 1; seed <= histories(40); ++seed) {
      Options options;
      options.seed = seed;
      options.storages = static_cast<uint32_t>(3 + seed % 3);
      lose_one_storage(options);
      CAPTURE(seed);
      const Report report = simulate(options);
      for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
      CHECK(report.harms == 1);
      CHECK(report.findings.unknown == 0);
    }
  }

  TEST_CASE("a cluster keeps its promises through everything that goes wrong") {
    for (uint64_t seed = 1; seed <= histories(20); ++seed) check_seed(seed);
  }

  TEST_CASE("programs on a mount notice no death of its worker") {
    Tally tally;
    for (uint64_t seed = 1; seed <= histories(20); ++seed) {
      Options options;
      options.seed = seed;
      options.clients = 1;
      options.operations = 1;
      options.mounts = 3;
      options.lock_operations = 15;
      options.request_deadline = std::chrono::seconds(20);
      CAPTURE(seed);
      const Findings findings = simulate(options).findings;
      for (const std::string& fault : findings.faults) FAIL_CHECK(fault);
      CHECK(findings.unknown == 0);
      for (const auto& [event, count] : findings.tally) tally[event] += count;
    }
    CHECK(tally["a worker dies"] > 0);
    CHECK(tally["a successor repeats a call"] > 0);
  }

  TEST_CASE("a seed gives the same history each time") {
    const Options options = draw_options(1);
    CHECK(simulate(options).trace_hash == simulate(options).trace_hash);
  }

  TEST_CASE("seeds that found a fault find none any more") {
    for (const uint64_t seed : {
             94, 131, 265,  // a client failed its block streams in the order of their addresses
             6,             // a node that had not joined again yet signed its receipts as node 0
             597,           // a log that was full refused what was filled, and was asked for ever
             831,  // the only copy was given up when its disk could not be read for a while
         }) {
      check_seed(seed);
    }
    check_seed(77242426000808);            // a block tried each group of an old plan, and gave up
    check_seed(98380117001121);            // a fill trusted a source that had just lost its disk
    check_seed(1562, draw_mount_options);  // a fill took a damaged block for a deleted one
    check_seed(291, draw_bucket_options);  // a batch that outlasted its period ended all expiry
    check_seed(346, draw_mount_options);   // a block with a damaged header still counted as good
    // A harm counted on a copy whose node the operator was removing.
    check_seed(101093631001505, draw_bucket_options);
    // A harm counted on a surplus copy whose node had already asked to delete it.
    check_seed(99603574000820, draw_bucket_options);
    // Each request for a header took a job on each disk, and three fills crowded the pool.
    check_seed(204696620001842, draw_bucket_options);
    check_seed(117878393000200);  // a full head refused a snapshot, and that counted as a fault
    // The operator did not wipe a removed node whose machine had lost a disk before.
    check_seed(179956369000134, draw_mount_options);
    // The end of one partition repeated the last news for each of its 34 ways.
    check_seed(102346552002654, draw_bucket_options);
    // The operator wiped a disk during its join, and removed the former node of that machine.
    check_seed(110829532002623, draw_bucket_options);
    // A moved shard with a damaged header stayed for ever.
    check_seed(875, [](uint64_t seed) { return with_code(draw_options(seed)); });
    // A read of many slices sent so many messages that each worker died before its answer.
    check_seed(61505975000247, [](uint64_t seed) { return with_code(draw_mount_options(seed)); });
  }

  TEST_CASE("seeds that found a fault of a restore find none any more") {
    check_restore(651);   // a dead node counted as alive, because a broker repeated its heartbeat
    check_restore(1390);  // the simulation looked for the cluster's id in an empty table
    // It wrote before a node that had been full had joined again.
    check_restore(199967166000298);
    check_restore(126147444000927);  // the same with a node that had stopped
    check_restore(118229891000344);  // a removal took the only current archive away
    check_restore(118229891000787);  // the simulation waited for room on a removed node
  }

  TEST_CASE("seeds that found a fault of whole servers find none any more") {
    const auto check = [](uint64_t seed) {
      CAPTURE(seed);
      const Findings findings = servers::simulate(servers::draw_scenario(seed)).findings;
      for (const std::string& fault : findings.faults) FAIL_CHECK(fault);
      CHECK(findings.files_checked > 0);
    };
    // Connections broke during the check after a restore, and sound files counted as missing.
    check(61505975000829);
    check(63);   // the table of a former head was never flushed, so it rescued nothing
    check(122);  // a server from the past never learned where the heads are
    check(163);  // a head that was about to join kept a removed uuid
    check(295);  // a node had joined only a head from the past, and counted as complete
  }

  TEST_CASE("whole servers lose timelines, and keep their files") {
    std::set<std::string> unseen = {"files are rescued", "a changed row is told",
                                    "answers are refused"};
    for (uint64_t seed = 1; seed <= 40 && !unseen.empty(); ++seed) {
      CAPTURE(seed);
      const Findings findings = servers::simulate(servers::draw_scenario(seed)).findings;
      for (const std::string& fault : findings.faults) FAIL_CHECK(fault);
      for (const auto& [name, times] : findings.tally) {
        if (times > 0) unseen.erase(name);
      }
    }
    for (const std::string& name : unseen) FAIL_CHECK("it never happened: " << name);
  }
}
