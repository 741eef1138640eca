// The conversation "maintenance": an administrator stops a machine, empties a disk, or ends the use
// of a pool.
//
//   administrator → monitor:  MaintainNode → MaintenanceReply;  RetirePool → PoolRetired
//   administrator → storage:  ControlDisk → NodeDisks
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

inline constexpr uint64_t kMaintenanceMsMin = 1000;
inline constexpr uint64_t kMaintenanceMsMax = 7 * 24 * 3600 * 1000ull;

enum class MaintainAction : uint8_t { ask = 1, begin = 2, end = 3 };

// The machine may stop, or it is back.
struct MaintenanceReply {
  std::vector<NodeId> nodes = {};    // of the machine
  std::vector<MemberId> heads = {};  // of the machine
  int64_t until_ms = 0;              // after `begin`: when the maintenance ends by itself
  MemberId leader = 0;
  MemberId successor = 0;    // the head that shall take the lead over; 0: the lead stays
  std::string warning = {};  // what does not work while the machine is away
  DFS_MESSAGE(MaintenanceReply, nodes, heads, until_ms, leader, successor, warning)
};
// Asks whether the machine of a node may stop, or begins or ends its maintenance. Errors:
// `not_found`; `conflict`, it may not stop now or is not back; `unsupported`, a head is too old.
struct MaintainNode {
  NodeId node = 0;
  MaintainAction action = MaintainAction::ask;
  uint64_t lasts_ms = 30 * 60 * 1000;
  bool force = false;  // begin whatever the stop costs, or end while the machine is away
  using Reply = MaintenanceReply;
  const char* invalid() const {
    if (action < MaintainAction::ask || action > MaintainAction::end) return "action is unknown";
    const bool fits = lasts_ms >= kMaintenanceMsMin && lasts_ms <= kMaintenanceMsMax;
    return fits ? nullptr : "a maintenance lasts from 1 s to 7 days";
  }
  DFS_MESSAGE(MaintainNode, node, action, lasts_ms, force)
};

enum class DiskAction : uint8_t { list = 1, drain = 2, undrain = 3, remove = 4 };
enum class DiskState : uint8_t { in_use = 1, draining = 2, drained = 3, removed = 4, failed = 5 };

// A data directory of a node.
struct NodeDisk {
  std::string path = {};  // as the operator has given it
  DiskState state = DiskState::in_use;
  std::string disk_class = {};
  uint64_t total_bytes = 0;
  uint64_t used_bytes = 0;
  uint64_t blocks = 0;
  uint64_t block_bytes = 0;
  std::string trouble = {};               // why it has failed, or why its drain waits
  std::vector<std::string> folders = {};  // of a server: "head" and "keys", if they are there
  DFS_FIELDS(path, state, disk_class, total_bytes, used_bytes, blocks, block_bytes, trouble,
             folders)
};

// All data directories of a node.
struct NodeDisks {
  NodeId node = 0;
  std::vector<NodeDisk> disks = {};
  uint32_t named = 0;  // the place in `disks` of the one that the request has named
  DFS_MESSAGE(NodeDisks, node, disks, named)
};
// Lists the data directories of a node, or drains or removes one. The state outlives a restart.
// Errors: `not_found`; `invalid` or `no_space`, the blocks have no other place; `conflict`, the
// drain has not ended.
struct ControlDisk {
  DiskAction action = DiskAction::list;
  std::string path = {};
  using Reply = NodeDisks;
  const char* invalid() const {
    if (action < DiskAction::list || action > DiskAction::remove) return "action is unknown";
    return path.size() > kPathBytesMax ? "path is long" : nullptr;
  }
  DFS_MESSAGE(ControlDisk, action, path)
};

// Whether the search has ended.
struct PoolRetired {
  bool done = false;  // false: ask again, without `begins`
  DFS_MESSAGE(PoolRetired, done)
};
// One step of the proof that nothing uses a pool. After the last step the pool needs no nodes.
// Errors: `not_found`; `invalid`, the default pool; `conflict`, something uses the pool.
struct RetirePool {
  std::string name = {};
  bool begins = true;
  using Reply = PoolRetired;
  const char* invalid() const { return name.size() > kNameBytesMax ? "name is long" : nullptr; }
  DFS_MESSAGE(RetirePool, name, begins)
};

}  // namespace dfs
