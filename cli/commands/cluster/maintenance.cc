// node maintain, disk list|drain|undrain|remove, pool retire

#include "actors/client/maintenance.h"

#include "broker/config.h"
#include "cli/commands.h"
#include "cli/machine_option.h"
#include "cli/views/machines_view.h"
#include "cli/views/nodes_view.h"

namespace dfs::cli {

namespace {

Option add_time_option(Command command, const std::string& name, Duration& time,
                       const std::string& help) {
  const auto read = [&time](const std::string& text) -> Result<void> {
    DFS_VALUE(time, parse_duration(text));
    return {};
  };
  return command.option(name, read, help).type_name("TIME");
}

struct MaintainChoice {
  NodeId node = 0;
  Duration lasts = std::chrono::milliseconds(MaintainNode().lasts_ms);
  Duration wait = {};
  bool dry_run = false;
  bool end = false;
  bool force = false;
};

std::string maintenance_text(const MaintainNode& request, const MaintenanceReply& reply) {
  const std::string number = std::to_string(request.node);
  const std::string name = "the machine of storage/" + number;
  if (request.action == MaintainAction::end) return name + " is not in maintenance any more";
  if (request.action == MaintainAction::ask) return name + " may stop now; nothing was changed";
  return name + " may stop now; head " + std::to_string(reply.leader) +
         " leads, and repairs wait until " + human_time(reply.until_ms) +
         "\nwhen it is back: dfsctl node maintain " + number + " --end";
}

int maintain_node(Context& context, const MaintainChoice& choice) {
  const MaintainAction action = choice.end       ? MaintainAction::end
                                : choice.dry_run ? MaintainAction::ask
                                                 : MaintainAction::begin;
  const MaintainNode request{choice.node, action,
                             static_cast<uint64_t>(choice.lasts / std::chrono::milliseconds(1)),
                             choice.force};
  const auto reply = context.session().run<MaintenanceReply>(
      [&](Client& client) { return maintain_machine(client, request, choice.wait); });
  if (!reply) return context.fail("", reply.error());
  if (!reply->warning.empty()) context.warn(printable(reply->warning));
  context.print(context.json() ? to_json(*reply) : maintenance_text(request, *reply));
  return context.status();
}

void declare_maintain_command(Command node) {
  Command command = node.add("maintain", "ask whether a machine may stop, and hold its repairs",
                             {"dfsctl node maintain 3 --for 1h", "dfsctl node maintain 3 --end"});
  command.notes("Status 0 means that the machine may stop. Status 1 means that it may not.");
  MaintainChoice& choice = command.runs(maintain_node);
  add_node_argument(command, choice.node, WantedRole::any_node).required();
  Option lasts = add_time_option(command, "--for", choice.lasts,
                                 "how long repairs wait; default 30m, at most 7d");
  add_time_option(command, "--wait", choice.wait, "wait so long for a yes, or for the machine");
  Option dry_run = command.flag("--dry-run", choice.dry_run, "only answer, and change nothing");
  command.flag("--end", choice.end, "the machine is back").excludes(lasts).excludes(dry_run);
  command.flag("--force", choice.force, "accept an outage; with --end: the machine is not back")
      .excludes(dry_run);
}
const Registration kMaintainCommand("node", declare_maintain_command);

struct DiskChoice {
  NodeId node = 0;
  std::string path;
  Duration wait = {};
};

JsonLine disk_json(NodeId node, const NodeDisk& disk) {
  JsonLine line;
  line.add("node", node).add("path", disk.path).add("state", disk_state_text(disk.state));
  line.add("class", disk.disk_class).add("total_bytes", disk.total_bytes);
  line.add("used_bytes", disk.used_bytes).add("blocks", disk.blocks);
  line.add("block_bytes", disk.block_bytes).add("trouble", disk.trouble);
  line.raw("folders", json_texts(disk.folders));
  return line;
}

Result<NodeDisks> ask_for_disks(Context& context, const DiskChoice& choice, DiskAction action) {
  return context.session().run<NodeDisks>([&](Client& client) {
    return change_disk(client, choice.node, {action, choice.path}, choice.wait);
  });
}

// Of one node, or of all.
int list_disks(Context& context, const DiskChoice& choice) {
  std::vector<NodeId> nodes = {choice.node};
  if (choice.node == 0) {
    const auto map = context.session().run<ClusterMap>([](Client& client) { return client.map(); });
    if (!map) return context.fail("", map.error());
    nodes.clear();
    for (const NodeView& node : map->nodes) nodes.push_back(node.node);
  }
  using Align = TextTable::Align;
  TextTable table({{"NODE", Align::right},
                   {"DIRECTORY"},
                   {"STATE"},
                   {"CLASS"},
                   {"USED", Align::right},
                   {"TOTAL", Align::right},
                   {"BLOCKS", Align::right},
                   {"NOTE"}});
  const MachineList machines = context.json() ? MachineList() : machines_if_known(context);
  std::vector<const MachineStatus*> of_rows;
  for (const NodeId node : nodes) {
    const Result<NodeDisks> found = ask_for_disks(context, {node, {}}, DiskAction::list);
    if (!found) {
      context.fail("", found.error());
      continue;
    }
    for (const NodeDisk& disk : found->disks) {
      if (context.json()) context.print(disk_json(node, disk).str());
      const std::string folders = disk.folders.empty() ? "" : "has " + joined(disk.folders, ", ");
      of_rows.push_back(machine_with_node(machines, node));
      table.add({std::to_string(node), printable(disk.path), disk_state_text(disk.state),
                 printable(disk.disk_class), human_bytes(disk.used_bytes),
                 human_bytes(disk.total_bytes), std::to_string(disk.blocks),
                 printable(disk.trouble.empty() ? folders : disk.trouble)});
    }
  }
  add_machine_columns(table, of_rows);
  if (!context.json()) context.write(table.str());
  return context.status();
}

int control_disk(Context& context, const DiskChoice& choice, DiskAction action) {
  const Result<NodeDisks> node = ask_for_disks(context, choice, action);
  if (!node) return context.fail("", node.error());
  const NodeDisk& disk = node->disks[node->named];
  const std::vector<std::string> steps =
      action == DiskAction::remove ? steps_after_removal(*node) : std::vector<std::string>();
  if (context.json()) {
    JsonLine line = disk_json(choice.node, disk);
    context.print(line.add("command", context.command).raw("steps", json_texts(steps)).str());
    return context.status();
  }
  const std::string number = std::to_string(choice.node);
  const std::string path = printable(disk.path);
  const std::string remove = "dfsctl disk remove " + number + " " + path;
  if (action == DiskAction::undrain) {
    context.print(path + " keeps what it has and takes new blocks again");
  } else if (action == DiskAction::remove) {
    context.print("storage/" + number + " no longer keeps blocks in " + path + ". Next:");
  } else if (disk.state == DiskState::draining) {
    context.print(path + " hands over " + counted(disk.blocks, "block") +
                  "; watch it with: dfsctl disk list " + number + "; then: " + remove);
  } else {
    context.print(path + " is empty; remove it with: " + remove);
  }
  for (size_t i = 0; i < steps.size(); ++i) {
    context.print("  " + std::to_string(i + 1) + ". " + printable(steps[i]));
  }
  return context.status();
}

DiskChoice& on_disk(Command command, DiskAction action) {
  DiskChoice& choice = command.runs(control_disk, action);
  add_node_argument(command, choice.node).required();
  command.option("DIRECTORY", choice.path, "on that node, as disk list shows it").required();
  return choice;
}

void declare_disk_commands(Command dfsctl) {
  Command disk = dfsctl.add_group("disk", "the disks of the storage nodes", {"dfsctl disk list"});
  Command list = disk.add("list", "state and space of each disk", {"dfsctl disk list 3"});
  add_node_argument(list, list.runs(list_disks).node);
  Command drain = disk.add("drain", "move the blocks of a disk to other disks",
                           {"dfsctl disk drain 3 /disk1/zdfs"});
  add_time_option(drain, "--wait", on_disk(drain, DiskAction::drain).wait,
                  "wait so long until it is empty");
  on_disk(disk.add("undrain", "let a disk keep what it has, and take new blocks",
                   {"dfsctl disk undrain 3 /disk1/zdfs"}),
          DiskAction::undrain);
  Command remove = disk.add("remove", "take a drained disk out of its node",
                            {"dfsctl disk remove 3 /disk1/zdfs"});
  add_time_option(remove, "--wait", on_disk(remove, DiskAction::remove).wait,
                  "wait so long for its drain");
}
const Registration kDiskCommands(Section::cluster, {"disk"}, declare_disk_commands);

struct RetireChoice {
  std::string pool;
  Duration wait = {};
};

int retire_named_pool(Context& context, const RetireChoice& choice) {
  const auto retired = context.session().run<void>(
      [&](Client& client) { return retire_empty_pool(client, choice.pool, choice.wait); });
  if (!retired) return context.fail("", retired.error());
  context.print(context.json()
                    ? JsonLine().add("command", context.command).add("pool", choice.pool).str()
                    : "pool " + printable(choice.pool) + " is empty, and needs no nodes any more");
  return context.status();
}

void declare_retire_command(Command pool) {
  Command command =
      pool.add("retire", "let an empty pool give up its nodes, so that they can leave",
               {"dfsctl pool retire cold"});
  RetireChoice& choice = command.runs(retire_named_pool);
  command.option("POOL", choice.pool, "its name").required();
  add_time_option(command, "--wait", choice.wait, "wait so long until it is empty");
}
const Registration kRetireCommand("pool", declare_retire_command);

}  // namespace

}  // namespace dfs::cli
