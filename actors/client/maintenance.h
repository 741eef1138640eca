// The maintenance of machines, disks and pools, for administrators. Each flow repeats a request
// that fails with `conflict` until `wait` is over.
#pragma once

#include "actors/client/client.h"
#include "messages/cluster/maintenance.h"

namespace dfs {

// After `begin`, a head on another machine leads. If none has taken over, `warning` says so.
Task<Result<MaintenanceReply>> maintain_machine(Client& client, MaintainNode request,
                                                Duration wait = {});

// A drain with a `wait` returns when the directory is empty, or fails with `conflict` when the time
// is over; the drain goes on then. Errors: those of ControlDisk; `unavailable`, the node is down.
Task<Result<NodeDisks>> change_disk(Client& client, NodeId node, ControlDisk request,
                                    Duration wait = {});

const char* disk_state_text(DiskState state);  // "in use"

// What the operator must do after the removal of the named directory, one step in each text.
std::vector<std::string> steps_after_removal(const NodeDisks& node);

// Removes a node as soon as no group counts on it.
Task<Result<ChangeNodeReply>> remove_drained_node(Client& client, NodeId node, Duration wait);

// Takes all steps of RetirePool.
Task<Result<void>> retire_empty_pool(Client& client, std::string name, Duration wait = {});

}  // namespace dfs
