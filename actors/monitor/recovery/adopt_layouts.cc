// An object keeps its number when it moves. So a restore can follow it to where its blocks are now.
#include <algorithm>

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/recovery/operations.h"
#include "actors/monitor/rows/cluster_view.h"

namespace dfs {

namespace {

bool is_copy_of(const ObjectRow& row, const FoundLayout& found, const ClusterView& cluster) {
  const Layout& layout = found.layout.front();
  const auto is_band = [&](GroupId id) {
    const GroupView* const group = cluster.group(id);
    return group != nullptr && group->slot == 0 && cluster.pool_of(*group).code == layout.code;
  };
  return found.size == row.size && found.crc32c == row.crc32c &&
         layout.block_bytes == row.block_bytes &&
         std::ranges::all_of(layout.named_groups(), is_band);
}

// The nodes free the blocks in such a pool when the home of the object has proven its own.
void note_leftovers(ObjectRow& row, const std::vector<GroupId>& groups,
                    const ClusterView& cluster) {
  for (const GroupId id : groups) {
    const GroupView* const group = cluster.group(id);
    if (group == nullptr || std::ranges::contains(row.visited, group->pool)) continue;
    row.visited.push_back(group->pool);
  }
}

void take_layout(VersionedRows& rows, ObjectRow& row, const Layout& layout,
                 const ClusterView& cluster) {
  note_leftovers(row, row.layout(layout.object).named_groups(), cluster);
  const GroupView* const former = cluster.group(row.groups.front());
  if (former != nullptr && former->pool != cluster.group(layout.groups.front())->pool) {
    mark_moved(rows, row, former->pool);
  }
  row.groups = layout.groups;
  row.overrides = layout.overrides;
  row.code = layout.code;
}

}  // namespace

Result<LayoutsAdopted> adopt_layouts(VersionedRows& rows, const AdoptLayouts& request) {
  DFS_CHECK(active_rebuild(rows));
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  LayoutsAdopted reply;
  for (const FoundLayout& found : request.objects) {
    DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(found.object)));
    if (!row || row->state != ObjectState::live || row->groups.empty() ||
        (!found.layout.empty() && !is_copy_of(*row, found, cluster))) {
      reply.refused.push_back(found.object);
      continue;
    }
    if (!found.layout.empty()) take_layout(rows, *row, found.layout.front(), cluster);
    note_leftovers(*row, found.leftovers, cluster);
    rows.put(keys::object(found.object), std::move(*row));
  }
  reply.receipt = rows.receipt();
  return reply;
}

}  // namespace dfs
