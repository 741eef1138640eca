#include "actors/monitor/history/operations.h"
#include "actors/monitor/tree/former_rules.h"

namespace dfs {

Result<Pruned> trim_events(VersionedRows& rows, const TrimEvents& request) {
  auto trimmed = trim_event_rows(rows, request.before, request.limit);
  if (!trimmed) return trimmed.error();
  DFS_CHECK(forget_former_rules(rows, request.before));
  return Pruned{trimmed->rows, trimmed->more};
}

}  // namespace dfs
