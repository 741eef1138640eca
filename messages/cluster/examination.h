// The conversation "examination": each machine tells what `dfsctl doctor` cannot see from outside.
//
//   administrator → monitor:          ExamineCluster → Examination
//   monitor → monitor/N, storage/N:   ExamineMachine → MachineFacts
//   administrator → any head:         GetMachineLog → MachineFacts
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

inline constexpr size_t kExaminedPortsMax = 512;

// What a daemon sees from its machine.
struct MachineFacts {
  std::string version;                // of its program
  std::vector<std::string> closed;    // the endpoints that accepted no connection
  std::vector<std::string> unsynced;  // "DIRECTORY is on tmpfs": where a sync keeps nothing
  int64_t asked_ms = 0;               // its clock when the request came
  int64_t answered_ms = 0;            // and when it answered
  std::vector<std::string> log = {};  // recent lines, without secrets and names
  DFS_MESSAGE(MachineFacts, version, closed, unsynced, asked_ms, answered_ms, log)
};
// Makes a daemon try to connect to these ports, and look at its own disks.
struct ExamineMachine {
  std::vector<std::string> endpoints;  // tcp://HOST:PORT
  bool only_log = false;               // it tells its version and its log, and looks at nothing
  using Reply = MachineFacts;
  const char* invalid() const {
    for (const std::string& endpoint : endpoints) {
      if (endpoint.size() > kAddressBytesMax) return "an endpoint is long";
    }
    return endpoints.size() > kExaminedPortsMax ? "there are more than 512 endpoints" : nullptr;
  }
  DFS_MESSAGE(ExamineMachine, endpoints, only_log)
};
// Gets the recent log of a head, or through it that of a node. It needs no leader. Errors:
// `not_found`, `busy`, and those of a node that does not answer.
struct GetMachineLog {
  NodeId node = 0;  // 0: the head that is asked
  using Reply = MachineFacts;
  DFS_NUMBERED_MESSAGE(GetMachineLog, 565, node)
};
// Finds the facts, but not the times. It blocks, so an actor calls it on its pool.
using Examiner = std::function<MachineFacts(const ExamineMachine&)>;

struct ExaminedMachine {
  std::string name;      // "monitor/1", "storage/7"
  std::string endpoint;  // where it listens
  std::string failure;   // why it gave no facts; empty: it did
  bool too_old = false;  // it does not know the request
  MachineFacts facts = {};
  int64_t clock_off_ms = 0;  // its clock differs from the leader's by at least so much
  DFS_FIELDS(name, endpoint, failure, too_old, facts, clock_off_ms)
};

// The facts of all heads and storage nodes.
struct Examination {
  std::vector<ExaminedMachine> machines;
  std::vector<std::string> for_clients;  // the endpoints that each client must reach
  DFS_MESSAGE(Examination, machines, for_clients)
};
// Makes the leader examine each head and each storage node. It takes up to 8 s.
struct ExamineCluster {
  using Reply = Examination;
  DFS_MESSAGE(ExamineCluster)
};

}  // namespace dfs
