#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/rows/cluster_view.h"
#include "messages/clocks.h"

namespace dfs {

Result<Done> set_server_head(VersionedRows& rows, const SetServerHead& command) {
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  const NodeId before = cluster.server_of(command.head);
  if (before != 0 && before != command.node) rows.erase<ServerRow>(keys::server(before));
  ServerRow row{command.head, command.dismissed};
  if (command.rests_ms != 0) {
    row.rests_until_ms = rows.time_ms() + static_cast<int64_t>(command.rests_ms);
  }
  if (row.head != 0 || row.rests_until_ms != 0) {
    rows.put(keys::server(command.node), row);
  } else {
    rows.erase<ServerRow>(keys::server(command.node));
  }
  return Done{};
}

Result<void> check_no_other_maintenance(const ClusterView& cluster, int64_t now_ms,
                                        const std::vector<NodeId>& nodes) {
  const MaintenanceRow* const other = cluster.maintenance(now_ms);
  if (other == nullptr || std::ranges::any_of(nodes, [&](NodeId id) { return other->has(id); }))
    return {};
  const std::string number = std::to_string(other->nodes.front());
  return Error{Code::conflict,
               "storage/" + number + " is in maintenance for another " +
                   span_text(other->until_ms - now_ms) +
                   (other->by.empty() ? "" : ", by " + other->by) +
                   "; wait, or end that with: dfsctl node maintain " + number + " --end",
               {{"node", number}}};
}

// The log decides between two administrators who ask at once.
Result<MaintenanceReply> set_maintenance(VersionedRows& rows, const SetMaintenance& command) {
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  const Result<void> alone = check_no_other_maintenance(cluster, rows.time_ms(), command.nodes);
  const std::string key(keys::kMaintenance);
  std::map<std::string, std::string> fields = {{"node", enumerated(command.nodes)}};
  if (!command.by.empty()) fields["user"] = command.by;
  MaintenanceReply reply;
  if (command.lasts_ms == 0) {
    if (!alone || cluster.maintenance(rows.time_ms()) == nullptr) return reply;
    rows.erase<MaintenanceRow>(key);
    rows.note("node-maintenance-ended", std::move(fields));
    return reply;
  }
  DFS_CHECK(alone);
  reply.until_ms = rows.time_ms() + static_cast<int64_t>(command.lasts_ms);
  rows.put(key, MaintenanceRow{command.nodes, reply.until_ms, command.by});
  fields["until_ms"] = std::to_string(reply.until_ms);
  rows.note("node-maintenance-began", std::move(fields));
  return reply;
}

}  // namespace dfs
