// The operations that begin an incarnation, or find that the heads have lost theirs.
#include "actors/monitor/recovery/incarnations.h"

#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/recovery/operations.h"
#include "actors/monitor/rows/census_rows.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/stored_forms.h"

namespace dfs {

namespace {

// An upload that began before the loss must not commit: its blocks may be lost and found by now.
Result<void> fence_groups(VersionedRows& rows, Epoch epoch) {
  DFS_VALUE(const auto groups, rows.first_keys(std::string(1, keys::kGroup), SIZE_MAX));
  for (const std::string& key : groups) {
    DFS_VALUE(GroupRow group, rows.require<GroupRow>(key));
    group.epoch = group.fenced = epoch;
    rows.put(key, group);
  }
  return {};
}

// Mounts may have taken or released locks in the lost entries. With its session, each loses all.
Result<void> end_mounts(VersionedRows& rows) {
  DFS_VALUE(const auto mounts, rows.first_keys(std::string(1, keys::kMount), SIZE_MAX));
  for (const std::string& key : mounts) DFS_CHECK(expire_mount(rows, {read_u64(key, 1)}));
  return {};
}

}  // namespace

Result<Done> begin_restore(VersionedRows& rows, const BeginRestore& request) {
  const auto leap = [&](uint64_t& number) {
    number = first_number_of(request.incarnation, number);
  };
  DFS_CHECK(end_mounts(rows));
  DFS_VALUE(ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  cluster.incarnation = request.incarnation;
  cluster.last_node = std::max(cluster.last_node, request.last_node);
  leap(cluster.map_epoch);
  leap(cluster.next_object);
  rows.put(keys::cluster(), cluster);
  DFS_CHECK(fence_groups(rows, cluster.map_epoch));
  DFS_VALUE(TreeRow tree, rows.require<TreeRow>(keys::tree()));
  leap(tree.last_ino);
  rows.put(keys::tree(), tree);
  DFS_VALUE(const auto counted, rows.get<ContentRow>(keys::content()));
  ContentRow content = counted.value_or(ContentRow());
  leap(content.in_table);
  rows.put(keys::content(), content);
  DFS_CHECK(note_lost_entries(rows, request.left_out));
  rows.put(keys::rebuild(), RebuildRow{.active = true, .kind = Recovery::restore});
  rows.note("heads-restored", {{"incarnation", std::to_string(request.incarnation)},
                               {"index", std::to_string(rows.index() - request.left_out - 1)}});
  return Done{};
}

Result<Done> note_outdated(VersionedRows& rows, const NoteOutdated& request) {
  rows.put(keys::rebuild(), RebuildRow{.active = true, .kind = Recovery::outdated});
  rows.note("heads-outdated",
            {{"node", std::to_string(request.node)}, {"index", std::to_string(request.index)}});
  return Done{};
}

Result<Done> raise_incarnation(VersionedRows& rows, const RaiseIncarnation& request) {
  DFS_CHECK(active_rebuild(rows));
  DFS_VALUE(ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  cluster.incarnation = std::max(cluster.incarnation, request.above + 1);
  rows.put(keys::cluster(), cluster);
  return Done{};
}

Result<NoteMissingReply> note_missing(VersionedRows& rows, const NoteMissing& request) {
  if (rows.level() < kServersLevel) {
    rows.put(keys::kMissing, StoredMissingRow::of(request.files));
  } else {
    rows.put(keys::kMissing, MissingRow{request.files});
  }
  if (rows.level() < kFencingLevel || request.files.empty()) return NoteMissingReply();
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  for (const GroupView& group : cluster.map().groups) {
    if (group.slot == 0 && group.used) DFS_CHECK(suspect_band(rows, group.group));
  }
  return NoteMissingReply();
}

}  // namespace dfs
