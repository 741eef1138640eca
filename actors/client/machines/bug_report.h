// The states and recent logs of all machines, in a form that anybody may read.
#pragma once

#include <string>
#include <vector>

#include "actors/client/machines/roll_call.h"

namespace dfs {

struct ReportedLog {
  std::string machine;
  std::string role;          // "head 2", "node 3"
  std::string failure = {};  // the name of an error code; empty: it has answered
  std::string version = {};
  std::vector<std::string> lines = {};  // of a node: without those of a head on its machine
  DFS_FIELDS(machine, role, failure, version, lines)
};

struct BugReport {
  std::string status;          // JSON
  std::string tasks = "null";  // JSON; only a leader knows them
  std::vector<ReportedLog> logs = {};
};

// A machine that does not answer is no error.
Task<Result<BugReport>> gather_bug_report(Client& client, StatusAnswer known);

// JSON with all numbers. It has only the texts that a list allows, so a new field stays out.
std::string public_json(const ClusterStatus& status);

}  // namespace dfs
