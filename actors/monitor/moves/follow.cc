// The commands and the question that keep files as safe as their directories say (safety.md).
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/moves/operations.h"
#include "actors/monitor/rows/predecessor_rows.h"
#include "actors/monitor/tree/followers.h"
#include "actors/monitor/tree/names.h"

namespace dfs {

namespace {

constexpr size_t kLooksAtFileMax = 4096;

// A move has chosen the pool of the object at this offset.
Result<void> place_rewritten(VersionedRows& rows, const InodeRow& file, uint64_t offset,
                             PoolId pool) {
  const auto place = [&](const Slice& slice) -> Result<bool> {
    DFS_VALUE(ObjectRow row, rows.require<ObjectRow>(keys::object(slice.object)));
    if (is_small_object(slice.object)) DFS_CHECK(place_small_object(rows, slice.object, row, pool));
    mark_placed(rows, row);
    rows.put(keys::object(slice.object), std::move(row));
    return false;
  };
  DFS_CHECK(visit_slices(rows, file.slices, offset, offset + 1, place));
  return {};
}

// The vault has these bytes only in the former objects. Tiny ones travel with the table for good.
Result<void> note_for_vault(VersionedRows& rows, Ino ino, const InodeRow& file,
                            const CommitWrites& writes) {
  DFS_VALUE(const auto vault, vault_of(rows));
  if (!vault || vault->role != VaultRole::writer) return {};
  const auto note = [&](const Slice& slice) -> Result<bool> {
    DFS_VALUE(const ObjectRow row, rows.require<ObjectRow>(keys::object(slice.object)));
    const FileRangesRow ranges{ino, writes.version, writes.ranges, writes.crc32c};
    if (row.size != 0) rows.insert(keys::file_ranges(slice.object), ranges);
    return false;
  };
  const uint64_t offset = writes.ranges.front().offset;
  DFS_CHECK(visit_slices(rows, file.slices, offset, offset + 1, note));
  return {};
}

}  // namespace

Result<Done> end_following(VersionedRows& rows, const EndFollowing& command) {
  for (const Followed& each : command.done) {
    DFS_VALUE(const auto mark, rows.get<FollowRow>(keys::follow(each.ino)));
    if (mark && mark->since == each.since) rows.erase<FollowRow>(keys::follow(each.ino));
  }
  return Done{};
}

Result<Done> hold_objects(VersionedRows& rows, const HoldObjects& command) {
  for (const ObjectId id : command.objects) rows.put(keys::held_object(id), MarkRow());
  return Done{};
}

Result<Done> release_objects(VersionedRows& rows, const ReleaseObjects& command) {
  DFS_VALUE(const auto holds, rows.first_keys(keys::kHeldObjects, command.limit));
  for (const std::string& key : holds) rows.erase<MarkRow>(key);
  return Done{};
}

Result<Done> start_name_index(VersionedRows& rows, const BeginNameIndex&) {
  DFS_CHECK(begin_name_index(rows));
  return Done{};
}

// The last plain bytes of a file may go with a rewrite of only some ranges.
Result<Done> finish_file_rewrite(VersionedRows& rows, const FinishFileRewrite& command) {
  const CommitWrites& writes = command.writes;
  if (writes.edit != Edit::rewrite || writes.ranges.empty()) {
    return Error{Code::invalid, "it is no rewrite"};
  }
  DFS_VALUE(const CommitWritesReply reply, commit_writes(rows, writes));
  const std::string key = keys::inode(reply.info.ino);
  DFS_VALUE(InodeRow file, rows.require<InodeRow>(key));
  if (command.placed) {
    DFS_CHECK(place_rewritten(rows, file, writes.ranges.front().offset, command.pool));
  }
  DFS_CHECK(note_for_vault(rows, reply.info.ino, file, writes));
  if (file.encrypted) return Done{};
  const auto is_encrypted = [&](ObjectId id, const ObjectRow& row) -> Result<bool> {
    DFS_VALUE(const KeyId own, key_of_object(rows, id, row));
    return own != 0;
  };
  size_t looks = kLooksAtFileMax;
  DFS_VALUE(const auto all, all_objects(rows, file.slices, looks, is_encrypted));
  file.encrypted = all == true;
  rows.amend(key, file);
  return Done{};
}

Result<Following> get_following(Rows& rows, const GetFollowing& request, const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  DFS_VALUE(const Place place, find_place(rows, request.path, who));
  if (!place.entry) return no_such_path(request.path);
  DFS_VALUE(const auto marks, rows.first_keys(keys::kFollows, 1));
  Following reply{!marks.empty()};
  if (!reply.any || place.entry->type != FileType::file) return reply;
  const Ino ino = place.entry->ino;
  DFS_VALUE(const SafePools pools, SafePools::load(rows));
  PoolDemands demands(rows, pools);
  DFS_VALUE(const auto directory, demands.of_directory(place.parent));
  DFS_VALUE(const auto mark, rows.get<FollowRow>(keys::follow(ino)));
  if (!mark && !directory.follows) return reply;
  DFS_VALUE(const InodeRow file, rows.require<InodeRow>(keys::inode(ino)));
  const bool arrived = directory.arrived || (mark && mark->arrived);
  DFS_VALUE(const PoolDemand demand, demands.of_file(ino, file, directory.pool, arrived));
  bool lags = reply.lacks_encryption = has_unmet_bytes(demand, file);
  const auto note = [&](ObjectId id, const ObjectRow& row) -> Result<bool> {
    DFS_VALUE(const bool unmet, demands.is_unmet(demand, id, row));
    if (!unmet) return true;
    DFS_VALUE(const auto pool, pool_of_object(rows, id, row));
    DFS_VALUE(const KeyId key, key_of_object(rows, id, row));
    lags = true;
    const bool is_on_nodes = !is_small_object(id) || row.pack != 0;
    reply.lacks_vault |= is_on_nodes && demand.pool.in_vault && !pools.numbered(*pool).in_vault;
    reply.lacks_encryption |= key == 0 && demand.key != 0;
    return true;
  };
  size_t looks = kLooksAtFileMax;
  DFS_VALUE(const auto has_seen_all, all_objects(rows, file.slices, looks, note));
  if (!lags && has_seen_all) return reply;
  reply.pool = demand.pool.name;
  reply.copies = demand.pool.row.replicas;
  return reply;
}

}  // namespace dfs
