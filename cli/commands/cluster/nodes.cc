// node list|info|drain|undrain, scrub
#include <algorithm>

#include "cli/commands.h"
#include "cli/machine_option.h"
#include "cli/views/agents_view.h"
#include "cli/views/nodes_view.h"

namespace dfs::cli {

namespace {

Result<ClusterStatus> ask_for_nodes(Context& context) {
  return context.session().run<ClusterStatus>([](Client& client) { return client.status(); });
}

Error no_such_node(const ClusterStatus& status, NodeId node) {
  std::vector<std::string> numbers;
  for (const NodeStatus& known : status.nodes) numbers.push_back(std::to_string(known.view.node));
  const std::string there =
      numbers.empty() ? "no node has joined" : "the nodes are " + joined(numbers, ", ");
  return {Code::not_found, "there is no node " + std::to_string(node) + "; " + there};
}

Result<NodeStatus> find_node(Context& context, NodeId node) {
  auto status = ask_for_nodes(context);
  if (!status) return std::move(status).error();
  for (NodeStatus& known : status->nodes) {
    if (known.view.node == node) return std::move(known);
  }
  return no_such_node(*status, node);
}

int list_nodes(Context& context) {
  auto status = ask_for_nodes(context);
  if (!status) return context.fail("", status.error());
  if (context.json()) {
    for (const NodeStatus& node : status->nodes) context.print(to_json(node));
    return context.status();
  }
  std::string table = node_table(*status);
  table.pop_back();
  context.print(table);
  return context.status();
}

// The groups that count on the node, and how.
struct Duties {
  uint32_t complete = 0;
  uint32_t lacking = 0;
  uint32_t leaving = 0;
};

Duties duties_of(const ClusterMap& map, NodeId node) {
  Duties duties;
  for (const GroupView& group : map.groups) {
    if (group.is_leaving(node)) ++duties.leaving;
    if (!group.has_member(node)) continue;
    ++(group.lacks(node) ? duties.lacking : duties.complete);
  }
  return duties;
}

int show_node(Context& context, NodeId number) {
  auto node = find_node(context, number);
  if (!node) return context.fail("", node.error());
  auto map = context.session().run<ClusterMap>([](Client& client) { return client.map(); });
  if (!map) return context.fail("", map.error());
  const Duties duties = duties_of(*map, number);
  const auto agents =
      context.session().run<AgentList>([](Client& client) { return client.agents(); });
  const std::string keeper = agents ? agent_of_node(agents->agents, number) : std::string();
  if (context.json()) {
    JsonLine line;
    line.raw("node", to_json(*node)).add("groups_complete", duties.complete);
    line.add("groups_lacking", duties.lacking).add("groups_leaving", duties.leaving);
    if (!keeper.empty()) line.add("agent", keeper);
    context.print(line.str());
    return context.status();
  }
  const Heartbeat& beat = node->heartbeat;
  const NodeView& view = node->view;
  context.print("node     " + std::to_string(view.node) + ", " + state_text(*node) + ", heard " +
                human_duration(std::chrono::milliseconds(node->silent_ms)) + " ago");
  context.print("uuid     " + view.uuid);
  context.print("at       " + view.endpoint + ", host " + printable(view.host) +
                (view.rack.empty() ? "" : ", rack " + printable(view.rack)));
  context.print("space    " + human_bytes(beat.used_bytes) + " of " +
                human_bytes(beat.total_bytes) + " used, " + counted(beat.blocks, "block") + ", " +
                std::to_string(beat.blocks_bad) + " damaged");
  context.print("disks    " + std::to_string(beat.directories) + ", " +
                std::to_string(beat.directories_failed) + " failed");
  for (const ClassSpace& disks : beat.classes) {
    context.print("class    " + printable(disks.name) + ", " + human_bytes(disks.used_bytes) +
                  " of " + human_bytes(disks.total_bytes) + " used" +
                  (disks.accepts_writes ? "" : ", full"));
  }
  context.print("groups   " + std::to_string(duties.complete) + " complete, " +
                std::to_string(duties.lacking) + " being filled, " +
                std::to_string(duties.leaving) + " being left");
  if (!keeper.empty()) context.print("agent    " + keeper);
  for (const NodeJob& job : beat.jobs) {
    std::string line = job.kind + std::string(job.kind.size() < 9 ? 9 - job.kind.size() : 1, ' ') +
                       job.state + ", " + human_bytes(job.done) + " done";
    if (job.total != 0) line += " of " + human_bytes(job.total);
    if (job.until_ms != 0) line += ", next " + human_time(job.until_ms);
    context.print(line);
  }
  const MachineList machines = machines_if_known(context);
  if (const MachineStatus* const machine = machine_with_node(machines, number))
    context.print("machine  " + printable(machine->name) + ": " + roles_text(*machine));
  return context.status();
}

// The drain has begun, so a failure of this question is none of the command.
void tell_shortage(Context& context, NodeId number) {
  const auto tasks = context.session().run<TaskList>([](Client& client) { return client.tasks(); });
  if (!tasks) return;
  for (const TaskView& task : tasks->tasks) {
    if (task.id != "drain/" + std::to_string(number) || task.trouble.empty()) continue;
    context.print("the drain cannot end yet: " + printable(task.trouble));
  }
}

int change_node(Context& context, NodeId number, NodeAction action) {
  auto node = find_node(context, number);
  if (!node) return context.fail("", node.error());
  auto changed = context.session().run<ChangeNodeReply>(
      [&](Client& client) { return client.change_node(number, action); });
  if (!changed) return context.fail("", changed.error());
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("node", number);
    context.print(line.add("groups_left", changed->groups_left).str());
    return context.status();
  }
  const std::string name = "storage/" + std::to_string(number);
  switch (action) {
    case NodeAction::drain:
      context.print(name + " hands over " + counted(changed->groups_left, "group") +
                    "; watch it with: dfsctl tasks; when it is empty: dfsctl node remove " +
                    std::to_string(number));
      if (node->view.state != NodeState::up) {
        context.print(name + " is down, so other nodes must have its blocks; start it if you can");
      }
      tell_shortage(context, number);
      break;
    case NodeAction::undrain:
      context.print(name + " keeps what it has and takes new data again");
      break;
    case NodeAction::remove:
      break;  // node_remove.cc
  }
  return context.status();
}

std::string scrub_text(const ScrubStatus& status) {
  std::string text = "storage/" + std::to_string(status.node) + ": " + status.state + ", " +
                     human_bytes(status.bytes_done) + " of " + human_bytes(status.bytes_total) +
                     " checked in this pass, " + counted(status.bad_found, "damaged block") +
                     " found, " + std::to_string(status.bad_now) + " not yet replaced";
  if (status.last_finished_ms != 0) {
    text += "; last pass ended " + human_time(status.last_finished_ms);
  }
  if (status.next_ms != 0) text += "; next begins " + human_time(status.next_ms);
  return text;
}

// Of all nodes that are up, or of one.
int scrub(Context& context, NodeId number, ScrubAction action) {
  auto status = ask_for_nodes(context);
  if (!status) return context.fail("", status.error());
  bool found = false;
  for (const NodeStatus& node : status->nodes) {
    if (number != 0 && node.view.node != number) continue;
    found = true;
    const std::string name = "storage/" + std::to_string(node.view.node);
    if (node.view.state != NodeState::up) {
      context.fail(name, Error{Code::unavailable, "it is down"});
      continue;
    }
    auto scrubbed = context.session().run<ScrubStatus>(
        [&](Client& client) { return client.control_scrub(node.view, action); });
    if (!scrubbed) {
      context.fail(name, scrubbed.error());
      continue;
    }
    context.print(context.json() ? to_json(*scrubbed) : scrub_text(*scrubbed));
  }
  if (!found && number != 0) return context.fail("", no_such_node(*status, number));
  return context.status();
}

// Lets the command call `run` with the number of a node; returns that argument.
Option on_node(Command command, auto run, auto... action) {
  return add_node_argument(command, command.runs(run, action...));
}

void declare_node_commands(Command dfsctl) {
  Command node =
      dfsctl.add_group("node", "the storage nodes, which keep the blocks", {"dfsctl node list"});
  node.add("list", "state, space and load of every node", {"dfsctl node list"}).runs(list_nodes);
  Command info = node.add("info", "all that is known of a node", {"dfsctl node info 3"});
  on_node(info, show_node).required();
  Command drain =
      node.add("drain", "have others take over all that a node holds", {"dfsctl node drain 3"});
  on_node(drain, change_node, NodeAction::drain).required();
  Command undrain = node.add("undrain", "let a node keep what it has, and take new data",
                             {"dfsctl node undrain 3"});
  on_node(undrain, change_node, NodeAction::undrain).required();

  Command check =
      dfsctl.add_group("scrub", "the check of all stored bytes", {"dfsctl scrub status"});
  on_node(check.add("status", "how far it is, on one node or on all", {"dfsctl scrub status"}),
          scrub, ScrubAction::status);
  on_node(check.add("start", "begin a pass, or go on with a paused one", {"dfsctl scrub start"}),
          scrub, ScrubAction::start);
  on_node(check.add("pause", "stop until it is started again", {"dfsctl scrub pause 3"}), scrub,
          ScrubAction::pause);
}
const Registration kNodeCommands(Section::cluster, {"node", "scrub"}, declare_node_commands);

}  // namespace

}  // namespace dfs::cli
