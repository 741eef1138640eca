// The parts of the status that speak to people: findings, machines, and files in trouble.
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

// The values of HealthFinding::severity.
namespace severity {
inline constexpr const char* kNotice = "notice";      // worth knowing; it calls nobody
inline constexpr const char* kWarning = "warning";    // it will hurt if nobody acts
inline constexpr const char* kProblem = "problem";    // safety or a part of the service is lost
inline constexpr const char* kCritical = "critical";  // files are lost or out of reach
}  // namespace severity

// One cause with all its effects. `effect`, `cause` and `step` are one sentence each.
struct HealthFinding {
  std::string id;         // the code; "CODE/SUBJECT" if several findings can have that code
  std::string code = {};  // never changes; the manual has a paragraph for it
  std::string severity = {};
  int64_t since_ms = 0;
  std::string effect = {};  // what it means for users
  std::string cause = {};
  std::string step = {};     // what to do next
  std::string command = {};  // that helps with the step
  std::vector<std::string> machines = {};
  uint64_t files = 0;  // that cannot be read, or are lost
  int64_t muted_until_ms = 0;
  std::vector<std::string> details = {};  // the parts of `reason` and `warnings` that it explains
  DFS_FIELDS(id, code, severity, since_ms, effect, cause, step, command, machines, files,
             muted_until_ms, details)

  std::string text() const { return effect + " " + cause + " " + step; }
};

struct MachineDisk {
  NodeId node = 0;
  std::string path = {};
  std::string state = {};  // "ok", "draining", "slow", "hanging" or "failed"
  std::string disk_class = {};
  uint64_t total_bytes = 0;
  uint64_t used_bytes = 0;
  DFS_FIELDS(node, path, state, disk_class, total_bytes, used_bytes)
};

// The nodes, heads and gateways that fail together.
struct MachineStatus {
  std::string name;  // no other machine has it
  std::string address = {};
  bool answers = false;  // one of its roles does
  std::vector<NodeId> nodes = {};
  std::vector<MemberId> heads = {};
  std::vector<std::string> gateways = {};  // as in GatewayStatus::name
  std::string version = {};                // these three are empty if it has not told them
  uint64_t uptime_ms = 0;
  std::vector<MachineDisk> disks = {};
  DFS_FIELDS(name, address, answers, nodes, heads, gateways, version, uptime_ms, disks)
};

// A file counts in only one of the two numbers.
struct FileTroubles {
  uint64_t unreadable = 0;  // a machine or a disk that is away may still have the content
  uint64_t lost = 0;
  bool counting = false;  // some blocks may have no copy within reach, and the count has not ended
  DFS_FIELDS(unreadable, lost, counting)
};

}  // namespace dfs
