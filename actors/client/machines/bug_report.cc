#include "actors/client/machines/bug_report.h"

#include <algorithm>
#include <map>
#include <set>

#include "actors/client/machines/side_by_side.h"
#include "messages/cluster/examination.h"
#include "messages/cluster/machine_names.h"

namespace dfs {

namespace {

constexpr size_t kLogsAtOnce = 16;

// Words of the program, and the names and addresses of machines.
constexpr std::string_view kPublicTexts[] = {"/findings/code",
                                             "/findings/machines",
                                             "/findings/severity",
                                             "/gateways/version",
                                             "/health",
                                             "/machines/address",
                                             "/machines/disks/state",
                                             "/machines/name",
                                             "/machines/version",
                                             "/nodes/heartbeat/jobs/kind",
                                             "/nodes/heartbeat/jobs/state",
                                             "/endings/kind",
                                             "/tasks/kind",
                                             "/vault/role"};

// Empty: the value stays out.
std::string public_part(const Value& value, const std::string& place) {
  if (std::string_view text; value.as_str(text))
    return std::ranges::contains(kPublicTexts, place) ? json_quote(text) : "";
  if (!value.is_map() && !value.is_array()) return value.to_json();
  std::string parts;
  for (size_t i = 0; i < value.size(); ++i) {
    std::string_view key;
    if (value.is_map() && !value.key_at(i).as_str(key)) continue;
    const std::string part = value.is_map()
                                 ? public_part(value.value_at(i), place + "/" + std::string(key))
                                 : public_part(value.at(i), place);
    if (part.empty()) continue;
    if (!parts.empty()) parts += ",";
    parts += value.is_map() ? json_quote(key) + ":" + part : part;
  }
  return value.is_map() ? "{" + parts + "}" : "[" + parts + "]";
}

std::string public_body(const std::string& body) {
  const Result<Document> document = Document::parse(body);
  return document ? public_part(document->root(), "") : "null";
}

Task<void> fetch_reported_log(Client* client, HeadStatus head, NodeId node, ReportedLog* log) {
  CallOptions options;
  options.shows_ticket = true;
  Result<Answer<GetMachineLog>> answer = DFS_AWAIT(client->calls().call(
      head.broker, "monitor/" + std::to_string(head.head), GetMachineLog{node}, options));
  if (!answer) {
    log->failure = name_of(answer.code());
    co_return;
  }
  log->version = std::move(answer->message.version);
  log->lines = std::move(answer->message.log);
}

// The head and the node of a server share one log.
void drop_repeated_lines(std::vector<ReportedLog>& logs) {
  std::map<std::string, std::set<std::string>> of_heads;
  for (ReportedLog& log : logs) {
    std::set<std::string>& told = of_heads[log.machine];
    if (log.role.starts_with("head")) {
      told.insert(log.lines.begin(), log.lines.end());
    } else {
      std::erase_if(log.lines, [&](const std::string& line) { return told.contains(line); });
    }
  }
}

}  // namespace

std::string public_json(const ClusterStatus& status) {
  return public_body(encode(status));
}

Task<Result<BugReport>> gather_bug_report(Client& client, StatusAnswer known) {
  const ClusterStatus& status = known.status;
  BugReport report{public_json(status)};
  if (known.led) {
    const Result<TaskList> tasks = DFS_AWAIT(client.tasks_and_idle_jobs());
    if (tasks) report.tasks = public_body(encode(*tasks));
  }
  report.logs.resize(status.heads.heads.size() + status.nodes.size());
  std::vector<Task<void>> fetches;
  const auto add = [&](const MachineStatus* machine, const HeadStatus& asked, NodeId node) {
    ReportedLog& log = report.logs[fetches.size()];
    if (machine != nullptr) log.machine = machine->name;
    log.role = node == 0 ? "head " + std::to_string(asked.head) : "node " + std::to_string(node);
    fetches.push_back(fetch_reported_log(&client, asked, node, &log));
  };
  HeadStatus answering;
  for (const HeadStatus& head : status.heads.heads) {
    if (head.head == status.heads.from) answering = head;
    add(machine_with_head(status.machines, head.head), head, 0);
  }
  for (const NodeStatus& node : status.nodes)
    add(machine_with_node(status.machines, node.view.node), answering, node.view.node);
  DFS_AWAIT(run_side_by_side(client.bus(), std::move(fetches), kLogsAtOnce));
  drop_repeated_lines(report.logs);
  co_return report;
}

}  // namespace dfs
