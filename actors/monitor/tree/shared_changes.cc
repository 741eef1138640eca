#include "actors/monitor/tree/operations.h"

namespace dfs {

Result<void> touch_directory(VersionedRows& rows, Ino ino, int64_t entries, int64_t links) {
  auto row = rows.require<InodeRow>(keys::inode(ino));
  if (!row) return row.error();
  row->entries += static_cast<uint64_t>(entries);
  row->links += static_cast<uint64_t>(links);
  row->touch(rows.stamp_ms());
  rows.put(keys::inode(ino), std::move(*row));
  return {};
}

Result<void> count(VersionedRows& rows, int64_t files, int64_t directories) {
  auto row = rows.require<TreeRow>(keys::tree());
  if (!row) return row.error();
  row->files += static_cast<uint64_t>(files);
  row->directories += static_cast<uint64_t>(directories);
  rows.put(keys::tree(), *row);
  return {};
}

Result<void> finish_all_versions(VersionedRows& rows) {
  DFS_VALUE(TreeRow tree, rows.require<TreeRow>(keys::tree()));
  if (!tree.names) return {};  // only mounts leave versions unfinished
  tree.kept_at = rows.index();
  rows.put(keys::tree(), tree);
  return {};
}

Result<Ino> next_ino(VersionedRows& rows) {
  if (const Ino given = rows.take_new_ino(); given != 0) return given;
  auto row = rows.require<TreeRow>(keys::tree());
  if (!row) return row.error();
  const Ino ino = ++row->last_ino;
  rows.put(keys::tree(), *row);
  return ino;
}

ErasureCode code_of(const VersionedRows& rows, const Layout& layout) {
  return rows.level() >= kCodesLevel ? layout.code : ErasureCode();
}

Result<void> add_object(VersionedRows& rows, const Layout& layout, ObjectRow object) {
  auto found = rows.get<ContentRow>(keys::content());
  if (!found) return found.error();
  ContentRow content = found->value_or(ContentRow());
  content.live += 1;
  content.live_bytes += object.size;
  rows.put(keys::content(), content);
  object.block_bytes = layout.block_bytes;
  object.groups = layout.groups;
  object.overrides = layout.overrides;
  object.code = code_of(rows, layout);
  rows.put(keys::object(layout.object), std::move(object));
  return {};
}

Result<void> end_object(VersionedRows& rows, ObjectId id, std::optional<ObjectRow> object) {
  auto found = rows.get<ContentRow>(keys::content());
  if (!found) return found.error();
  ContentRow content = found->value_or(ContentRow());
  if (object) {
    content.live -= 1;
    content.live_bytes -= object->size;
  }
  ObjectRow row = object ? std::move(*object) : ObjectRow();
  row.state = ObjectState::dead;
  row.died_ms = rows.time_ms();
  content.dead += 1;
  content.dead_bytes += row.size;
  rows.put(keys::content(), content);
  rows.put(keys::dead(row.died_ms, id), MarkRow());
  rows.put(keys::object(id), std::move(row));
  return {};
}

Result<Epoch> grow_map_epoch(VersionedRows& rows) {
  auto row = rows.require<ClusterRow>(keys::cluster());
  if (!row) return row.error();
  const Epoch epoch = ++row->map_epoch;
  rows.put(keys::cluster(), std::move(*row));
  return epoch;
}

}  // namespace dfs
