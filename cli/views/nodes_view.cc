#include "cli/views/nodes_view.h"

#include <algorithm>

#include "cli/views/machines_view.h"
#include "messages/encoding/crc32c.h"

namespace dfs::cli {

using Align = TextTable::Align;

std::string joined(const std::vector<std::string>& words, std::string_view between) {
  std::string out;
  for (const auto& word : words) out.append(out.empty() ? "" : between).append(word);
  return out;
}

std::string share_of(uint64_t part, uint64_t whole) {
  return whole == 0 ? "-" : std::to_string(part * 100 / whole) + "%";
}

std::string state_text(const NodeStatus& node) {
  const Heartbeat& beat = node.heartbeat;
  const bool up = node.view.state == NodeState::up;
  std::string text = !up ? "down" : beat.accepts_writes ? "up" : "full";
  if (up && beat.all_disks_failed()) text = "failed";
  if (!node.unreached_by.empty()) text += ", unreachable";
  if (node.view.standing == NodeStanding::draining) text += ", draining";
  if (node.view.standing == NodeStanding::out) text += ", out";
  if (up && beat.directories_failed != 0) {
    text += ", " + std::to_string(beat.directories_failed) + " of " +
            std::to_string(beat.directories) + " disks failed";
  }
  return text;
}

std::string node_table(const ClusterStatus& status) {
  TextTable table({{"NODE", Align::right},
                   {"STATE"},
                   {"HOST"},
                   {"ENDPOINT"},
                   {"USED", Align::right},
                   {"TOTAL", Align::right},
                   {"FULL", Align::right},
                   {"BLOCKS", Align::right},
                   {"BAD", Align::right},
                   {"GROUPS", Align::right},
                   {"QUEUE", Align::right},
                   {"HEARD", Align::right},
                   {"CLASS"}});
  std::vector<const MachineStatus*> machines;
  for (const NodeStatus& node : status.nodes) {
    machines.push_back(machine_with_node(status.machines, node.view.node));
    const Heartbeat& beat = node.heartbeat;
    const uint64_t total = beat.total_bytes != 0 ? beat.total_bytes : node.view.total_bytes;
    const bool heard = beat.sequence != 0 || beat.boot != 0;
    const bool is_maintained = std::ranges::count(status.maintenance.nodes, node.view.node) != 0;
    table.add({std::to_string(node.view.node),
               state_text(node) + (is_maintained ? ", maintenance" : ""), printable(node.view.host),
               node.view.endpoint, heard ? human_bytes(beat.used_bytes) : "-", human_bytes(total),
               heard ? share_of(beat.used_bytes, total) : "-", std::to_string(beat.blocks),
               std::to_string(beat.blocks_bad), std::to_string(node.groups),
               std::to_string(beat.jobs_queued),
               human_duration(std::chrono::milliseconds(node.silent_ms)) + " ago",
               node.view.classes.empty() ? "-" : printable(class_names(node.view.classes))});
  }
  add_machine_columns(table, machines);
  return table.str();
}

const char* name_of(TaskState state) {
  switch (state) {
    case TaskState::running:
      return "running";
    case TaskState::paused:
      return "paused";
    case TaskState::waiting:
      return "waiting";
    case TaskState::done:
      return "done";
    case TaskState::failed:
      return "failed";
  }
  return "unknown";
}

bool rests(const TaskView& task) {
  if (task.idle) return true;
  return task.state == TaskState::waiting && (task.kind == "scrub" || task.kind == "reclaim");
}

std::string task_table(const std::vector<TaskView>& tasks) {
  TextTable table({{"TASK"},
                   {"STATE"},
                   {"GROUPS LEFT", Align::right},
                   {"DONE", Align::right},
                   {"OF", Align::right},
                   {"RATE", Align::right},
                   {"LIMIT", Align::right},
                   {"LEFT", Align::right},
                   {"WHAT"}});
  const auto rate = [](uint64_t bytes) { return bytes == 0 ? "-" : human_bytes(bytes) + "/s"; };
  for (const TaskView& task : tasks) {
    const std::string left =
        task.eta_ms < 0 ? "-" : human_duration(std::chrono::milliseconds(task.eta_ms));
    table.add({printable(task.id), name_of(task.state), std::to_string(task.groups_left),
               human_bytes(task.bytes_done),
               task.bytes_total == 0 ? "-" : human_bytes(task.bytes_total),
               rate(task.bytes_per_second), rate(task.limit), left, printable(task.text)});
  }
  return table.str();
}

std::string job_table(const std::vector<TaskView>& tasks, int64_t now_ms) {
  TextTable table(
      {{"JOB"}, {"STATE"}, {"LAST PASS", Align::right}, {"FAILED", Align::right}, {"DELETED"}});
  bool any = false;
  for (const TaskView& task : tasks) {
    const JobKind* const kind = job::named(task.id);
    if (kind == nullptr) continue;
    any = true;
    const auto age = std::chrono::milliseconds(std::max<int64_t>(now_ms - task.last_pass_ms, 0));
    table.add({kind->id, task.idle ? "idle" : name_of(task.state),
               task.last_pass_ms == 0 ? "-" : human_duration(age) + " ago",
               std::to_string(task.failures), task.deleted == 0 ? "-" : deleted_text(*kind, task)});
  }
  return any ? table.str() : "";
}

std::string deleted_text(const JobKind& kind, const TaskView& task) {
  if (kind.deletes == nullptr) return "nothing";
  return counted(task.deleted, kind.deletes) +
         (task.deleted_bytes == 0 ? "" : ", " + human_bytes(task.deleted_bytes));
}

std::string loss_confirmation(NodeId node, const std::vector<GroupId>& groups) {
  std::string names;
  for (const GroupId group : groups) names += std::to_string(group) + ",";
  return std::to_string(node) + "-" + std::to_string(groups.size()) + "-" +
         hex32(crc32c(names.data(), names.size()));
}

std::string plan_table(const std::vector<PlannedMove>& plan) {
  TextTable table({{"GROUP", Align::right},
                   {"FROM", Align::right},
                   {"TO", Align::right},
                   {"ABOUT", Align::right}});
  for (const PlannedMove& move : plan) {
    table.add({std::to_string(move.group), move.from == 0 ? "-" : std::to_string(move.from),
               std::to_string(move.to), human_bytes(move.bytes)});
  }
  return table.str();
}

}  // namespace dfs::cli
