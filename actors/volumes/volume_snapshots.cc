#include "actors/volumes/volume_snapshots.h"

#include "actors/client/paths.h"
#include "actors/client/snapshot_lists.h"

namespace dfs::volumes {

namespace {

Task<Result<VolumeSnapshot>> describe_snapshot(Client& client, const Places& places,
                                               SnapshotView view) {
  VolumeSnapshot snapshot{view.name, view.path, 0, view.created_ms};
  if (parent_path(view.path) != places.root()) co_return snapshot;
  const Result<Record> record = DFS_AWAIT(read_record(client, view.path, {.snapshot = view.name}));
  if (record.code() == Code::exists) co_return snapshot;
  if (!record) co_return record.error();
  snapshot.volume = places.handle_of(base_name(view.path));
  snapshot.bytes = record->bytes;
  co_return snapshot;
}

// The directory of which a snapshot of the volume is taken.
Task<Result<std::string>> snapshot_place(Client& client, const Places& places, std::string handle) {
  const Error missing{Code::not_found, "there is no volume " + handle + " below " + places.root()};
  if (!places.contains(handle)) co_return missing;
  if (!places.name_in(handle)) co_return handle;
  const Result<Record> record = DFS_AWAIT(read_record(client, parent_path(handle)));
  if (record.code() == Code::exists) co_return handle;
  if (!record && record.code() != Code::not_found) co_return record.error();
  if (!record || !record->whole) co_return missing;
  co_return parent_path(handle);
}

}  // namespace

Task<Result<VolumeSnapshot>> find_snapshot(Client& client, Places places, std::string name) {
  if (bad_snapshot_name(name) == nullptr) {
    DFS_AWAIT_VALUE(const std::vector<SnapshotView> found,
                    all_snapshots(client, {.name = name, .below = places.root()}));
    if (!found.empty() && places.contains(found[0].path))
      co_return DFS_AWAIT(describe_snapshot(client, places, found[0]));
  }
  co_return Error{Code::not_found, "there is no snapshot " + name + " below " + places.root()};
}

Task<Result<VolumeSnapshot>> take_snapshot(Client& client, Places places, std::string name,
                                           std::string handle) {
  if (const char* why = bad_snapshot_name(name)) co_return Error{Code::invalid, why};
  Result<VolumeSnapshot> snapshot = DFS_AWAIT(find_snapshot(client, places, name));
  if (snapshot.code() == Code::not_found) {
    DFS_AWAIT_VALUE(const std::string place, snapshot_place(client, places, handle));
    const Result<CreateSnapshotReply> made = DFS_AWAIT(client.create_snapshot(name, place));
    if (!made && made.code() != Code::exists) co_return made.error();
    snapshot = DFS_AWAIT(find_snapshot(client, places, name));
  }
  if (snapshot ? snapshot->volume == handle : snapshot.code() != Code::not_found)
    co_return snapshot;
  co_return Error{Code::exists, "the snapshot " + name + " belongs to another directory"};
}

Task<Result<void>> drop_snapshot(Client& client, Places places, std::string name) {
  const Result<VolumeSnapshot> snapshot = DFS_AWAIT(find_snapshot(client, places, name));
  if (snapshot.code() == Code::not_found) co_return Result<void>();
  if (!snapshot) co_return snapshot.error();
  const Result<DeleteSnapshotReply> deleted = DFS_AWAIT(client.delete_snapshot(name));
  if (!deleted && deleted.code() != Code::not_found) co_return deleted.error();
  co_return Result<void>();
}

Task<Result<SnapshotPage>> list_snapshots(Client& client, Places places, std::string handle,
                                          uint64_t after, size_t limit) {
  SnapshotPage page;
  if (!handle.empty() && !places.contains(handle)) co_return page;
  std::string below = handle.empty() ? places.root() : handle;
  if (places.name_in(handle)) below = parent_path(handle);
  DFS_AWAIT_VALUE(const std::vector<SnapshotView> all,
                  all_snapshots(client, {.after = after, .below = below}));
  for (const SnapshotView& view : all) {
    if (!places.contains(view.path)) continue;
    const Result<VolumeSnapshot> snapshot = DFS_AWAIT(describe_snapshot(client, places, view));
    if (!snapshot && snapshot.code() != Code::not_found) co_return snapshot.error();
    if (!snapshot || (!handle.empty() && snapshot->volume != handle)) continue;
    if (page.snapshots.size() == limit) {
      page.next = after;
      break;
    }
    page.snapshots.push_back(*snapshot);
    after = view.index;
  }
  co_return page;
}

}  // namespace dfs::volumes
