// Which servers become heads, and which head leaves: a pure decision (machines.md).
#pragma once

#include <string>
#include <vector>

#include "messages/cluster.h"

namespace dfs {

struct PlannedHead {
  MemberId id = 0;
  std::string machine = {};
  std::string broker = {};
  NodeId node = 0;  // of its server; 0: it is a separate daemon, which never leaves by itself
  bool votes = true;
  bool answers = true;
  bool gone = false;    // it is silent for replace-head-after
  bool leaves = false;  // its node is drained or removed
};

// A server that could start a head now.
struct SpareServer {
  NodeId node = 0;
  std::string machine = {};
  std::string broker = {};
};

struct HeadFacts {
  std::vector<PlannedHead> heads = {};
  std::vector<SpareServer> spares = {};  // the preferred ones first
  size_t wanted = 3;
  MemberId leader = 0;
  bool has_maintenance = false;
};

struct HeadPlan {
  std::vector<NodeId> joining = {};
  MemberId leaving = 0;     // it is to be removed now
  const char* why = "";     // for the log
  bool hands_over = false;  // the heads of drained nodes will leave without anybody's help
};

// `machines` counts those that have a head, or may have one.
size_t heads_wanted(const std::vector<PoolView>& pools, size_t machines);
HeadPlan plan_heads(const HeadFacts& facts);

}  // namespace dfs
