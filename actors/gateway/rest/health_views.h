// The JSON of the routes for the health, the checks and the jobs.
#pragma once

#include <string>
#include <vector>

#include "messages/findings.h"
#include "messages/tasks.h"

namespace dfs::gateway {

// All but `led` are as in ClusterStatus.
struct HealthView {
  std::string health;
  std::string reason;
  bool led = false;  // a majority of the heads has a leader
  std::vector<HealthFinding> findings;
  std::vector<MachineStatus> machines;
  FileTroubles troubled_files;
  DFS_FIELDS(health, reason, led, findings, machines, troubled_files)
};

struct FsckOrder {
  std::string path = "/";
  DFS_FIELDS(path)
};

struct ScrubOrder {
  std::string action;
  const char* invalid() const {
    return action == "start" || action == "pause" ? nullptr : "action is start or pause";
  }
  DFS_FIELDS(action)
};

struct ListedJob {
  TaskView task;
  std::string purpose;
  bool takes_limit = false;
  DFS_FIELDS(task, purpose, takes_limit)
};
struct JobsView {
  std::vector<ListedJob> jobs;
  DFS_FIELDS(jobs)
};

}  // namespace dfs::gateway
