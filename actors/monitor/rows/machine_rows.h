// The rows and commands about machines: which server runs which head, and which machine is in
// maintenance (machines.md).
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "actors/replica/rows.h"
#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

// The node of the server is in the key. The row outlives the node until the head has left too.
struct ServerRow {
  static constexpr bool kVersioned = false;
  MemberId head = 0;
  bool dismissed = false;      // an administrator has asked to remove that head
  int64_t rests_until_ms = 0;  // it becomes no head before
  DFS_FIELDS(head, dismissed, rests_until_ms)
};

// It stays in the table when its time is over.
struct MaintenanceRow {
  static constexpr bool kVersioned = false;
  std::vector<NodeId> nodes = {};
  int64_t until_ms = 0;
  std::string by = {};
  bool has(NodeId node) const { return std::ranges::contains(nodes, node); }
  DFS_FIELDS(nodes, until_ms, by)
};

// Replaces the row of a server. Another server that had this head loses it.
struct SetServerHead {
  NodeId node = 0;
  MemberId head = 0;
  bool dismissed = false;
  uint64_t rests_ms = 0;
  DFS_MESSAGE(SetServerHead, node, head, dismissed, rests_ms)
};

// Begins the maintenance of a machine, or ends it. `conflict`: another machine is in maintenance.
struct SetMaintenance {
  std::vector<NodeId> nodes = {};
  uint64_t lasts_ms = 0;  // 0: it ends
  std::string by = {};
  DFS_MESSAGE(SetMaintenance, nodes, lasts_ms, by)
};

namespace keys {

inline constexpr std::string_view kServers = "server-head/";
inline constexpr std::string_view kMaintenance = "maintenance";

inline std::string server(NodeId node) {
  std::string key(kServers);
  append_u32(key, node);
  return key;
}

}  // namespace keys

}  // namespace dfs
