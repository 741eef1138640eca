// How much the machines can still take, with which safety, and for how long. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "messages/cluster.h"
#include "messages/cluster/trends.h"

namespace dfs {

// One way to protect the blocks of a new pool.
struct PoolChoice {
  uint32_t replicas = 0;       // 0: it has a code
  std::string code = {};       // "4+2"
  uint32_t machines = 0;       // that it needs
  bool fits = false;           // the cluster has them
  uint32_t may_fail = 0;       // machines, without a loss of content
  uint32_t percent = 0;        // of the space that holds content
  uint64_t content_bytes = 0;  // that the free space of now would take
  bool heals = false;          // a further machine takes the place of a lost one
  DFS_FIELDS(replicas, code, machines, fits, may_fail, percent, content_bytes, heals)
};

struct PoolChoices {
  uint32_t machines = 0;                  // with such disks, and not leaving
  std::vector<std::string> classes = {};  // of all disks
  std::vector<PoolChoice> choices = {};   // the copies, and then the usual codes
  DFS_FIELDS(machines, classes, choices)
};

// An empty class means all disks.
PoolChoices pool_choices(const ClusterStatus& status, const std::string& disk_class);

// What a pool can still take.
struct PoolFreeSpace {
  uint64_t disk_bytes = 0;
  uint64_t content_bytes = 0;  // what is left of them after copies or parity
};
PoolFreeSpace free_space_of(const ClusterStatus& status, const PoolView& pool);

struct SpaceForecast {
  uint64_t free_bytes = 0;     // that the default pool can still fill on the disks
  int64_t basis_ms = 0;        // the growth is that of so much time; 0: too little is known
  int64_t bytes_per_day = 0;   // negative if the used space shrinks
  int64_t full_in_ms = -1;     // -1: not within ten years
  uint64_t content_bytes = 0;  // that fit into `free_bytes`
  DFS_FIELDS(free_bytes, basis_ms, bytes_per_day, full_in_ms, content_bytes)
};

// It continues the growth of the last seven days. It needs five minutes of them.
SpaceForecast space_forecast(const ClusterStatus& status, const Trends& trends);

}  // namespace dfs
