#include "tests/sim/foresight/simulation.h"

#include <doctest/doctest.h>

namespace dfs::sim::foresight {

TEST_SUITE("sim") {
  TEST_CASE("the heads accept what a write-back mount has accepted, and it has queued much") {
    const Report report = foresight::simulate(draw_scenario(1));
    for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
    for (const char* type : {"MakeInode", "CommitWrites", "ChangeInode", "RemoveName"}) {
      CHECK_MESSAGE(report.findings.tally.contains(std::string("queued: ") + type), type);
    }
    CHECK(report.findings.files_checked > 0);
  }

  TEST_CASE("an S3 client may replace a file that the mount has moved to its key") {
    const Report report = foresight::simulate(draw_scenario(112514252000348));
    for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
    CHECK(report.findings.files_checked > 0);
  }
}

}  // namespace dfs::sim::foresight
