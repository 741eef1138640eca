#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

Result<Done> set_classes(VersionedRows& rows, const SetClasses& request) {
  const std::string key = keys::node(request.node);
  DFS_VALUE(auto row, rows.get<NodeRow>(key));
  if (!row || class_names(row->classes) == class_names(request.classes)) return Done{};
  row->classes = request.classes;
  rows.note("node-classes-changed",
            {{"node", std::to_string(request.node)}, {"classes", class_names(request.classes)}});
  rows.put(key, std::move(*row));
  DFS_CHECK(grow_map_epoch(rows));
  return Done{};
}

}  // namespace dfs
