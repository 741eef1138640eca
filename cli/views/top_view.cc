#include "cli/views/top_view.h"

#include <algorithm>
#include <numeric>

#include "cli/terminal/output.h"
#include "cli/views/heads_view.h"
#include "cli/views/machines_view.h"
#include "cli/views/nodes_view.h"

namespace dfs::cli {

namespace {

using Align = TextTable::Align;

double seconds(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

uint64_t per_second(uint64_t before, uint64_t now, double elapsed) {
  if (now <= before || elapsed <= 0) return 0;
  return static_cast<uint64_t>(static_cast<double>(now - before) / elapsed);
}

// When the heartbeat left that a look knows.
Instant told_at(const Look& look, const NodeStatus& node) {
  return look.taken - std::chrono::milliseconds(node.silent_ms);
}

NodeRates rates_of(const Look& before, const Look& now, const NodeStatus& node) {
  const std::vector<NodeStatus>& earlier = before.status.nodes;
  const auto same = [&](const NodeStatus& other) { return other.view.node == node.view.node; };
  const auto known = std::find_if(earlier.begin(), earlier.end(), same);
  if (known == earlier.end() || known->heartbeat.boot != node.heartbeat.boot) return {};
  const double elapsed = seconds(told_at(now, node) - told_at(before, *known));
  const auto rate = [&](uint64_t Heartbeat::*bytes) {
    return per_second(known->heartbeat.*bytes, node.heartbeat.*bytes, elapsed);
  };
  return {rate(&Heartbeat::bytes_written), rate(&Heartbeat::bytes_read)};
}

double share_used(const NodeStatus& node) {
  const auto total = static_cast<double>(node.heartbeat.total_bytes);
  return total == 0 ? 0 : static_cast<double>(node.heartbeat.used_bytes) / total;
}

// The places of the nodes in the look, in the order in which they are shown.
std::vector<size_t> places(const Look& now, const ClusterRates& rates, TopOrder order) {
  const std::vector<NodeStatus>& nodes = now.status.nodes;
  const auto weight = [&](size_t i) -> double {
    switch (order) {
      case TopOrder::full:
        return share_used(nodes[i]);
      case TopOrder::written:
        return static_cast<double>(rates.nodes[i].written);
      case TopOrder::read:
        return static_cast<double>(rates.nodes[i].read);
      case TopOrder::jobs:
        return nodes[i].heartbeat.jobs_queued;
      case TopOrder::node:
        break;
    }
    return 0;
  };
  std::vector<size_t> shown(nodes.size());
  std::iota(shown.begin(), shown.end(), size_t{0});
  std::stable_sort(shown.begin(), shown.end(),
                   [&](size_t a, size_t b) { return weight(a) > weight(b); });
  return shown;
}

std::string rate_text(uint64_t bytes) {
  return bytes == 0 ? "-" : human_bytes(bytes) + "/s";
}

std::string busy_nodes(const Look& now, const ClusterRates& rates, TopOrder order,
                       size_t nodes_max) {
  TextTable table({{"NODE", Align::right},
                   {"STATE"},
                   {"HOST"},
                   {"USED", Align::right},
                   {"TOTAL", Align::right},
                   {"FULL", Align::right},
                   {"WRITTEN", Align::right},
                   {"READ", Align::right},
                   {"JOBS", Align::right},
                   {"BLOCKS", Align::right},
                   {"BAD", Align::right}});
  std::vector<size_t> shown = places(now, rates, order);
  const size_t more = shown.size() - std::min(shown.size(), nodes_max);
  shown.resize(shown.size() - more);
  std::vector<const MachineStatus*> machines;
  for (const size_t i : shown) {
    const NodeStatus& node = now.status.nodes[i];
    machines.push_back(machine_with_node(now.status.machines, node.view.node));
    const Heartbeat& beat = node.heartbeat;
    table.add({std::to_string(node.view.node), state_text(node), printable(node.view.host),
               human_bytes(beat.used_bytes), human_bytes(beat.total_bytes),
               share_of(beat.used_bytes, beat.total_bytes), rate_text(rates.nodes[i].written),
               rate_text(rates.nodes[i].read), std::to_string(beat.jobs_queued),
               std::to_string(beat.blocks), std::to_string(beat.blocks_bad)});
  }
  add_machine_columns(table, machines);
  return table.str() + (more == 0 ? "" : "and " + counted(more, "more node") + "\n");
}

void append_lines(std::vector<std::string>& lines, const std::string& text) {
  for (size_t begin = 0; begin < text.size();) {
    const size_t end = std::min(text.find('\n', begin), text.size());
    lines.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
}

}  // namespace

ClusterRates rates_between(const Look& before, const Look& now) {
  ClusterRates rates;
  const double elapsed = seconds(now.taken - before.taken);
  if (elapsed > 0 && now.status.applied > before.status.applied) {
    rates.changes = static_cast<double>(now.status.applied - before.status.applied) / elapsed;
  }
  for (const NodeStatus& node : now.status.nodes) {
    rates.nodes.push_back(rates_of(before, now, node));
  }
  return rates;
}

const char* name_of(TopOrder order) {
  switch (order) {
    case TopOrder::node:
      return "node";
    case TopOrder::full:
      return "full";
    case TopOrder::written:
      return "written";
    case TopOrder::read:
      return "read";
    case TopOrder::jobs:
      return "jobs";
  }
  return "unknown";
}

std::vector<std::string> top_lines(const Look& now, const ClusterRates& rates, TopOrder order,
                                   size_t nodes_max) {
  const ClusterStatus& status = now.status;
  NodeRates all;
  for (const NodeRates& node : rates.nodes) {
    all.written += node.written;
    all.read += node.read;
  }
  std::vector<std::string> lines;
  std::string health = "cluster " + status.cluster.substr(0, 8) + " is " + status.health;
  if (!status.reason.empty()) health += ": " + status.reason;
  lines.push_back(health);
  lines.push_back(counted(status.files, "file") + ", " + leader_text(status.heads) + ", " +
                  std::to_string(static_cast<uint64_t>(rates.changes + 0.5)) +
                  " log entries/s; the nodes write " + human_bytes(all.written) + "/s and read " +
                  human_bytes(all.read) + "/s");
  lines.emplace_back();
  append_lines(lines, busy_nodes(now, rates, order, nodes_max));
  lines.emplace_back();
  append_lines(lines, heads_table({status.heads, {}, false, status.machines}));
  if (now.tasks.empty()) return lines;
  lines.emplace_back();
  append_lines(lines, task_table(now.tasks));
  return lines;
}

std::string top_json(const Look& now, const ClusterRates& rates) {
  std::string nodes;
  for (size_t i = 0; i < rates.nodes.size(); ++i) {
    const NodeStatus& node = now.status.nodes[i];
    JsonLine line;
    line.add("node", node.view.node).add("state", state_text(node)).add("host", node.view.host);
    line.add("used_bytes", node.heartbeat.used_bytes);
    line.add("total_bytes", node.heartbeat.total_bytes);
    line.add("written_per_second", rates.nodes[i].written);
    line.add("read_per_second", rates.nodes[i].read).add("jobs", node.heartbeat.jobs_queued);
    nodes += (nodes.empty() ? "" : ",") + line.str();
  }
  std::string tasks;
  for (const TaskView& task : now.tasks) tasks += (tasks.empty() ? "" : ",") + to_json(task);
  JsonLine line;
  line.add("cluster", now.status.cluster).add("health", now.status.health);
  line.add("reason", now.status.reason).add("applied", now.status.applied);
  line.add("entries_per_second", rates.changes).raw("nodes", "[" + nodes + "]");
  line.raw("heads", to_json(now.status.heads)).raw("tasks", "[" + tasks + "]");
  return line.str();
}

}  // namespace dfs::cli
