#include "actors/client/maintenance.h"

#include <algorithm>

#include "actors/client/ask.h"

namespace dfs {

namespace {

constexpr Duration kMaintenanceAskAgain = std::chrono::milliseconds(500);
constexpr Duration kAskLogAgain = std::chrono::seconds(2);  // each try costs log entries
constexpr int kHandOverTries = 3;
constexpr Duration kNodeComesUp = std::chrono::seconds(10);
constexpr Duration kNodeAskedAgain = std::chrono::milliseconds(200);

// A leader or a node may restart during a long wait.
bool is_worth_waiting(Code code) {
  return code == Code::conflict || is_retryable(code);
}

Error with_upgrade_advice(Error error, const char* text) {
  if (error.code == Code::unsupported) error.text = text;
  return error;
}

Task<void> hand_lead_over(Client& client, MaintenanceReply& reply) {
  std::string failure;
  for (int tries = 0; tries < kHandOverTries; ++tries) {
    const Result<TransferLeadReply> moved = DFS_AWAIT(client.transfer_lead(reply.successor));
    if (moved) reply.leader = moved->leader;
    if (!std::ranges::contains(reply.heads, reply.leader)) co_return;
    if (!moved) failure = " (" + moved.error().text + ")";
  }
  reply.warning += (reply.warning.empty() ? "" : "; ") +
                   ("its head still leads" + failure + ", so clients wait for an election");
}

// A server that has just started is ready a moment before its node is up.
Task<Result<NodeView>> node_when_up(Client& client, NodeId number) {
  const Instant until = client.bus().now() + kNodeComesUp;
  while (true) {
    DFS_AWAIT_VALUE(const ClusterMap map, client.map());
    const auto node = std::ranges::find(map.nodes, number, &NodeView::node);
    if (node == map.nodes.end()) {
      co_return Error{Code::not_found, "there is no node " + std::to_string(number) +
                                           "; dfsctl node list shows all"};
    }
    if (node->state == NodeState::up) co_return *node;
    if (client.bus().now() >= until) {
      co_return Error{Code::unavailable,
                      "storage/" + std::to_string(number) + " is down; start it first"};
    }
    DFS_AWAIT(sleep(client.bus(), kNodeAskedAgain));
  }
}

Task<Result<NodeDisks>> ask_about_disk(Client& client, NodeId number, ControlDisk request) {
  DFS_AWAIT_VALUE(const NodeView node, node_when_up(client, number));
  Result<NodeDisks> disks = DFS_AWAIT(client.control_disk(node, request));
  if (!disks) co_return with_upgrade_advice(disks.error(), "the node is too old; upgrade it");
  if (disks->named >= disks->disks.size()) co_return Error{Code::malformed, "it named no disk"};
  co_return disks;
}

Result<NodeDisks> if_drained(Result<NodeDisks> node) {
  if (!node) return node;
  const NodeDisk& disk = node->disks[node->named];
  if (disk.state == DiskState::drained || disk.state == DiskState::removed) return node;
  if (disk.state == DiskState::in_use) {
    return Error{Code::invalid,
                 "somebody has ended the drain of " + disk.path + "; drain it again"};
  }
  if (disk.state == DiskState::failed) {
    return Error{Code::io_error, disk.trouble + "; other nodes make new copies of its blocks"};
  }
  return Error{Code::conflict,
               disk.path + " is not empty yet (blocks: " + std::to_string(disk.blocks) + "); " +
                   (disk.trouble.empty() ? "the drain goes on" : disk.trouble)};
}

Task<Result<void>> search_pool_once(Client& client, std::string name) {
  RetirePool request{std::move(name)};
  while (true) {
    const Result<PoolRetired> step = DFS_AWAIT(ask_monitor(client, request));
    if (!step) co_return with_upgrade_advice(step.error(), "the heads are too old; upgrade them");
    if (step->done) co_return Result<void>();
    request.begins = false;
  }
}

}  // namespace

Task<Result<MaintenanceReply>> maintain_machine(Client& client, MaintainNode request,
                                                Duration wait) {
  if (const char* why = request.invalid()) co_return Error{Code::usage, why};
  const Instant until = client.bus().now() + wait;
  Result<MaintenanceReply> reply = DFS_AWAIT(ask_monitor(client, request));
  while (!reply && is_worth_waiting(reply.code()) && client.bus().now() < until) {
    DFS_AWAIT(sleep(client.bus(), kMaintenanceAskAgain));
    reply = DFS_AWAIT(ask_monitor(client, request));
  }
  if (!reply) {
    co_return with_upgrade_advice(
        reply.error(), "some heads are too old for a maintenance; upgrade all heads first");
  }
  if (request.action == MaintainAction::begin && reply->successor != 0)
    DFS_AWAIT(hand_lead_over(client, *reply));
  co_return reply;
}

Task<Result<NodeDisks>> change_disk(Client& client, NodeId node, ControlDisk request,
                                    Duration wait) {
  if (const char* why = request.invalid()) co_return Error{Code::usage, why};
  const Instant until = client.bus().now() + wait;
  const bool awaits_drain = request.action == DiskAction::drain && wait > Duration::zero();
  while (true) {
    Result<NodeDisks> disks = DFS_AWAIT(ask_about_disk(client, node, request));
    if (disks && awaits_drain) {
      request.action = DiskAction::list;  // an undrain by somebody else must hold
      disks = if_drained(std::move(disks));
    }
    if (disks || !is_worth_waiting(disks.code()) || client.bus().now() >= until) co_return disks;
    DFS_AWAIT(sleep(client.bus(), kMaintenanceAskAgain));
  }
}

const char* disk_state_text(DiskState state) {
  switch (state) {
    case DiskState::in_use:
      return "in use";
    case DiskState::draining:
      return "draining";
    case DiskState::drained:
      return "drained";
    case DiskState::removed:
      return "removed";
    case DiskState::failed:
      return "failed";
  }
  return "unknown";
}

std::vector<std::string> steps_after_removal(const NodeDisks& node) {
  const NodeDisk& removed = node.disks[node.named];
  std::string staying;
  std::string first;
  for (const NodeDisk& disk : node.disks) {
    if (disk.state == DiskState::removed) continue;
    staying += " " + disk.path;
    if (first.empty() && disk.state == DiskState::in_use) first = disk.path;
  }
  std::vector<std::string> steps = {"ask whether the machine may stop: dfsctl node maintain " +
                                    std::to_string(node.node)};
  if (!removed.folders.empty()) {
    std::string move = "stop the server, and move its head and keys to a disk that stays: mv";
    for (const std::string& folder : removed.folders) move += " " + removed.path + "/" + folder;
    steps.push_back(move + " " + first + "/ && sync");
  }
  steps.push_back("restart it with only these directories: --data" + staying);
  steps.emplace_back("unmount the disk; erase it before it leaves your hands");
  return steps;
}

Task<Result<ChangeNodeReply>> remove_drained_node(Client& client, NodeId node, Duration wait) {
  const Instant until = client.bus().now() + wait;
  while (true) {
    const Result<ChangeNodeReply> removed = DFS_AWAIT(client.change_node(node, NodeAction::remove));
    if (removed || !is_worth_waiting(removed.code()) || client.bus().now() >= until)
      co_return removed;
    DFS_AWAIT(sleep(client.bus(), kAskLogAgain));
  }
}

Task<Result<void>> retire_empty_pool(Client& client, std::string name, Duration wait) {
  if (const char* why = RetirePool{name}.invalid()) co_return Error{Code::usage, why};
  const Instant until = client.bus().now() + wait;
  while (true) {
    const Result<void> retired = DFS_AWAIT(search_pool_once(client, name));
    if (retired || !is_worth_waiting(retired.code()) || client.bus().now() >= until)
      co_return retired;
    DFS_AWAIT(sleep(client.bus(), kAskLogAgain));
  }
}

}  // namespace dfs
