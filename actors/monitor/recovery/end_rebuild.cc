#include <algorithm>

#include "actors/monitor/recovery/operations.h"
#include "actors/monitor/rows/settled_rows.h"
#include "actors/monitor/tree/operations.h"
#include "messages/raft.h"

namespace dfs {

namespace {

// The restore has passed over the blocks of these objects, so the nodes must still free them.
Result<void> keep_settled(VersionedRows& rows, const ContentRow& counts) {
  if (rows.level() < kServersLevel || counts.settled <= counts.unknown_below) return {};
  DFS_VALUE(const auto found, rows.get<SettledBeforeRow>(keys::kSettledBefore));
  SettledBeforeRow row = found.value_or(SettledBeforeRow());
  row.ranges.push_back({counts.unknown_below, counts.settled - counts.unknown_below});
  rows.put(keys::kSettledBefore, std::move(row));
  return {};
}

}  // namespace

Result<RebuildRow> active_rebuild(Rows& rows) {
  auto row = rows.get<RebuildRow>(keys::rebuild());
  if (!row) return row.error();
  if (*row && (*row)->active && (*row)->kind != Recovery::outdated) return **row;
  return Error{Code::invalid,
               "this cluster is not being rebuilt; only a head that was founded with --rebuild "
               "begins so"};
}

// A node that nobody remembered may still come with objects of the old cluster. Their numbers are
// never used again, and objects among them that have no row are never taken for dead.
Result<EndRebuildReply> end_rebuild(VersionedRows& rows, const EndRebuild& request) {
  auto rebuild = rows.get<RebuildRow>(keys::rebuild());
  if (!rebuild) return rebuild.error();
  if (*rebuild && !(*rebuild)->active) return EndRebuildReply{rows.receipt()};
  auto active = active_rebuild(rows);
  if (!active) return active.error();
  if (request.highest >> kShardShift != kShard) {
    return Error{Code::invalid,
                 "object " + std::to_string(request.highest) + " is none of this namespace"};
  }
  active->active = false;
  rows.put(keys::rebuild(), *active);
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  cluster->incarnation = std::max<uint64_t>(cluster->incarnation, rows.level() >= 5 ? 1 : 0);
  cluster->next_object = std::max(cluster->next_object, request.highest + 1) + kObjectsLeftOut;
  auto content = rows.get<ContentRow>(keys::content());
  if (!content) return content.error();
  ContentRow counts = content->value_or(ContentRow());
  DFS_CHECK(keep_settled(rows, counts));
  counts.unknown_below = cluster->next_object;
  rows.put(keys::content(), counts);
  rows.put(keys::cluster(), std::move(*cluster));
  auto grown = grow_map_epoch(rows);
  if (!grown) return grown.error();
  const char* const topic = active->kind == Recovery::restore ? "restore-ended" : "rebuild-ended";
  rows.note(topic, {{"groups", std::to_string(active->groups)},
                    {"files", std::to_string(active->files)},
                    {"lost", std::to_string(active->lost)}});
  return EndRebuildReply{rows.receipt()};
}

}  // namespace dfs
