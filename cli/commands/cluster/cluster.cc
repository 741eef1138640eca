// cluster version
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "cli/commands.h"
#include "cli/commands/cluster/ask_status.h"
#include "cli/parsing/time_text.h"
#include "cli/terminal/colours.h"
#include "cli/views/findings_view.h"
#include "cli/views/machines_view.h"
#include "cli/views/nodes_view.h"
#include "cli/views/tokens_view.h"
#include "cli/views/vault_view.h"
#include "messages/clocks.h"

namespace dfs::cli {

namespace {

const char* name_of_state(NodeState state) {
  switch (state) {
    case NodeState::up:
      return "up";
    case NodeState::down:
      return "down";
  }
  return "unknown";
}

std::string status_json(const StatusView& view) {
  std::string json = to_json(view.status);
  if (view.led) return json;
  std::string answering;
  for (const HeadList& answer : view.heads.answers) {
    answering += (answering.empty() ? "" : ",") + std::to_string(answer.from);
  }
  json.pop_back();
  return json + ",\"heads_answering\":[" + answering + "]}";
}

// How the answering head is reached, and the nodes' blocks.
std::string security_text(const ClusterStatus& status) {
  if (!status.secure) {
    return "INSECURE: nothing is encrypted, and the cluster trusts every client";
  }
  const auto plain = std::count_if(status.nodes.begin(), status.nodes.end(), [](const auto& node) {
    return node.view.endpoint.find('#') == std::string::npos ||
           node.view.endpoint.ends_with("#plain");
  });
  std::string text = "control traffic is encrypted (CURVE)";
  if (status.nodes.empty()) return text;
  return text + (plain == 0 ? ", blocks too"
                            : "; blocks travel as they are to " + std::to_string(plain) + " of " +
                                  counted(status.nodes.size(), "node"));
}

// What never reached an actor; empty when there was nothing.
std::string refusals_text(const SocketRefusals& refused) {
  std::string text;
  const auto add = [&](uint64_t count, const char* one, const char* why) {
    if (count == 0) return;
    text += (text.empty() ? "" : ", ") + counted(count, one) + why;
  };
  add(refused.connections, "connection", " of unknown keys");
  add(refused.floods, "connection", " without end");
  add(refused.requests, "request", " in other names");
  add(refused.publications, "publication", " in other names");
  add(refused.lost, "publication", " that somebody was too slow for");
  return text;
}

// Disks that fill, and wrong clocks, before they do harm.
std::string warnings_text(const ClusterStatus& status) {
  std::string text;
  const auto add = [&text](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  const auto add_disk = [&](const std::string& name, uint64_t total, uint64_t free) {
    const uint32_t percent = percent_full(total, free);
    if (percent < kDiskWarnPercent) return;
    add("the disk of " + name + " is " + std::to_string(percent) + "% full");
  };
  for (const HeadStatus& head : status.heads.heads) {
    const std::string name = "head " + std::to_string(head.head);
    add_disk(name, head.disk_bytes, head.disk_free_bytes);
    if (std::abs(head.clock_off_ms) <= kClockOffWarnMs) continue;
    add("the clock of " + name + " is " + span_text(head.clock_off_ms) +
        (head.clock_off_ms > 0 ? " ahead" : " behind"));
  }
  for (const NodeStatus& node : status.nodes) {
    const Heartbeat& heard = node.heartbeat;
    const uint64_t used = std::min(heard.total_bytes, heard.used_bytes);
    add_disk("storage/" + std::to_string(node.view.node), heard.total_bytes,
             heard.total_bytes - used);
  }
  return text;
}

std::string archive_text(const ArchiveStatus& archive) {
  const std::string age = human_duration(std::chrono::milliseconds(archive.age_ms));
  return (archive.age_ms == 0 ? "up to date" : age + " old") + ", " +
         std::to_string(archive.nodes.size()) + " of " + counted(archive.copies_wanted, "copy") +
         " on the storage nodes";
}

std::string maintained_text(const MaintenanceStatus& maintenance) {
  std::vector<std::string> names;
  for (const NodeId node : maintenance.nodes) names.push_back("storage/" + std::to_string(node));
  return "the machine of " + joined(names, ", ") + " is in maintenance until " +
         human_time(maintenance.until_ms) +
         (maintenance.by.empty() ? "" : ", by " + printable(maintenance.by));
}

void print_warnings(Context& context, const ClusterStatus& status) {
  if (const std::string warnings = warnings_text(status); !warnings.empty()) {
    context.print("warning  " + painted_for(STDOUT_FILENO, Colour::warning, warnings));
  }
  for (const std::string& warning : status.warnings) {
    context.print("warning  " + painted_for(STDOUT_FILENO, Colour::warning, printable(warning)));
  }
  for (const Ending& ending : status.endings) {
    context.print("warning  " +
                  painted_for(STDOUT_FILENO, Colour::warning, ending_text(ending, wall_ms())));
  }
  if (status.unsaved_keys) {
    context.print("warning  " +
                  painted_for(STDOUT_FILENO, Colour::warning,
                              "the keys are not saved; run: dfsctl cluster save-keys FILE"));
  }
}

void print_summary(Context& context, const StatusView& view) {
  const ClusterStatus& status = view.status;
  const PoolView pool = status.pools.empty() ? PoolView() : status.pools.front();
  std::string health = painted_for(STDOUT_FILENO, colour_of_state(status.health), status.health);
  // The findings say the same for people. Scripts read the reason and the warnings.
  const bool is_brief = isatty(STDOUT_FILENO) != 0 && !status.findings.empty();
  if (!status.reason.empty() && !is_brief) health += " (" + status.reason + ")";
  context.print("cluster  " + status.cluster);
  context.print("health   " + health);
  context.print("heads    " + std::to_string(view.heads.list.heads.size()) + ", " +
                leader_text(view.heads.list));
  if (!status.may_fail.text.empty()) context.print("safety   " + printable(status.may_fail.text));
  if (!status.maintenance.nodes.empty())
    context.print("service  " + maintained_text(status.maintenance));
  for (const HealthFinding& each : status.findings) {
    if (!is_brief && each.severity == severity::kNotice) continue;
    context.print(finding_line(each));
    context.print(finding_facts(each, false).front());
  }
  if (!is_brief) print_warnings(context, status);
  context.print("monitor  " + status.monitor + ", up " +
                human_duration(std::chrono::milliseconds(status.uptime_ms)) + ", log index " +
                std::to_string(status.applied) + ", map epoch " + std::to_string(status.epoch));
  context.print("brokers  " + joined(context.known_brokers(), ", "));
  if (status.authentication) {
    context.print("rights   authentication required; " + counted(status.denied, "request") +
                  " denied by this head");
  }
  context.print("security " + security_text(status));
  if (const std::string refused = refusals_text(status.refused); !refused.empty()) {
    context.print("refused  " + refused + ", by the process of this head since its start");
  }
  context.print("content  " + counted(status.files, "file") + " in " +
                counted(status.directories, "directory"));
  const uint32_t groups = status.groups_healthy + status.groups_degraded + status.groups_down;
  std::string states =
      std::to_string(status.groups_healthy) + " of " + counted(groups, "group") + " healthy";
  if (status.groups_degraded != 0) {
    states += ", " + std::to_string(status.groups_degraded) + " degraded";
  }
  if (status.groups_down != 0) states += ", " + std::to_string(status.groups_down) + " down";
  context.print("pool     " + counted(pool.replicas, "copy") + " of each block, at least " +
                std::to_string(pool.min_copies) + " to write; " + states);
  if (status.archive.kept) context.print("archive  " + archive_text(status.archive));
  if (!status.vault.role.empty() || !status.vault.doubt.empty())
    context.print("vault    " + vault_lag_text(status.vault));
  if (!view.led) context.print("         " + freshness_text(status.freshness));
}

int cluster_status(Context& context) {
  auto view = ask_status(context);
  if (!view) return context.fail("", view.error());
  const int code = view->led ? kExitOk : kExitUnavailable;
  if (context.json()) {
    context.print(status_json(*view));
    return context.status() != kExitOk ? context.status() : code;
  }
  print_summary(context, *view);
  std::string tables = "\n" + heads_table(view->heads) + "\n";
  if (view->status.nodes.empty()) {
    tables += "no storage node has joined; start one: dfsd storage --data DIR --broker " +
              context.options.brokers.front();
  } else {
    tables += node_table(view->status);
    tables.pop_back();
  }
  context.print(tables);
  if (!view->status.machines.empty()) context.write("\n" + machine_table(view->status.machines));
  return context.status() != kExitOk ? context.status() : code;
}

int cluster_map(Context& context) {
  auto map = context.session().run<ClusterMap>([](Client& client) { return client.map(); });
  if (!map) return context.fail("", map.error());
  if (context.json()) {
    context.print(to_json(*map));
    return context.status();
  }
  context.print("cluster " + map->cluster + ", map epoch " + std::to_string(map->epoch));
  using Align = TextTable::Align;
  TextTable nodes({{"NODE", Align::right}, {"STATE"}, {"HOST"}, {"RACK"}, {"ENDPOINT"}, {"UUID"}});
  for (const NodeView& node : map->nodes) {
    nodes.add({std::to_string(node.node), name_of_state(node.state), printable(node.host),
               node.rack.empty() ? "-" : printable(node.rack), node.endpoint, node.uuid});
  }
  context.print("\n" + nodes.str());
  TextTable groups({{"GROUP", Align::right}, {"EPOCH", Align::right}, {"USED"}, {"NODES"}});
  for (const GroupView& group : map->groups) {
    std::vector<std::string> members;
    for (const NodeId node : group.members) members.push_back(std::to_string(node));
    groups.add({std::to_string(group.group), std::to_string(group.epoch), group.used ? "yes" : "no",
                joined(members, " ")});
  }
  std::string table = groups.str();
  table.pop_back();
  context.print(table);
  return context.status();
}

int version(Context& context) {
  if (context.json()) {
    JsonLine line;
    context.print(line.add("version", version_number()).add("protocol", kProtocolVersion).str());
  } else {
    context.print(version_text("dfsctl"));
  }
  return context.status();
}

void declare_cluster_commands(Command dfsctl) {
  Command cluster = dfsctl.add_group("cluster", "what the cluster is made of and how it is",
                                     {"dfsctl cluster status"});
  cluster
      .add("status", "health, space and load of every node",
           {"dfsctl cluster status", "dfsctl cluster status --json"})
      .runs(cluster_status);
  cluster.add("map", "nodes and groups, as clients know them", {"dfsctl cluster map"})
      .runs(cluster_map);

  Command about = dfsctl.add("version", "of this program and its protocol", {"dfsctl version"});
  about.local().runs(version);
}
const Registration kClusterCommands(Section::cluster, {"cluster", "version"},
                                    declare_cluster_commands);

}  // namespace

}  // namespace dfs::cli
