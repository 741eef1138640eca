// Finds what goes wrong in real set-ups, and says how to mend it.
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"
#include "messages/cluster/examination.h"
#include "messages/cluster/stored_settings.h"

namespace dfs {

struct Symptoms {
  ClusterStatus status;
  ClusterMap map;
  Examination examination;
  int64_t clock_off_ms = 0;   // of this client against the heads, at least
  SettingList settings = {};  // empty if the heads are too old
  // The caller adds these.
  std::string version = {};
  std::vector<std::string> brokers = {};  // in its settings
  std::vector<std::string> closed = {};   // the endpoints for clients that it cannot reach
  std::string asker = "this client";
  std::vector<std::string> resting_schedules = {};  // why each one makes no snapshots
};

enum class Severity : uint8_t { ok, warning, problem };
inline const char* severity_text(Severity severity) {
  return severity == Severity::ok ? "ok" : severity == Severity::problem ? "problem" : "warning";
}

struct Diagnosis {
  std::string topic;  // "health", "ports", …
  Severity severity = Severity::ok;
  std::string text;
  std::string remedy = {};
  std::string finding = {};               // its id, if the status has it too
  std::vector<std::string> details = {};  // of that finding
};

// For an administrator. It takes some seconds if a machine does not answer.
Task<Result<Symptoms>> gather_symptoms(Client& client);
// Each topic has one entry that is `ok`, or one entry for each finding.
std::vector<Diagnosis> diagnose(const Symptoms& symptoms);

}  // namespace dfs
