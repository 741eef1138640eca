#include "actors/client/machines/bug_report.h"

#include <doctest/doctest.h>

namespace dfs {

TEST_SUITE("client") {
  TEST_CASE("a report has the numbers of a status, and only the listed texts") {
    ClusterStatus status;
    status.files = 36;
    status.reason = status.maintenance.by = status.vault.trouble = "planted";
    status.warnings = {"planted"};
    status.pools.push_back({"planted"});
    status.endings.push_back({"token", "planted", 1, "planted"});
    status.findings.push_back({"job-fails/planted", "job-fails", "warning", 1, "planted"});
    status.machines.push_back({.name = "b", .disks = {{1, "/planted", "slow"}}});
    const std::string json = public_json(status);
    CHECK(json.find("planted") == std::string::npos);
    for (const char* part :
         {R"("files":36)", R"("code":"job-fails")", R"("name":"b")", R"("state":"slow")"})
      CHECK(json.find(part) != std::string::npos);
  }
}

}  // namespace dfs
