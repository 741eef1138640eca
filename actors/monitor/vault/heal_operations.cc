// Content that has come back in a former form takes the place of the lost object. The vault still
// has that content, so the least number of copies is enough.
#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/packs.h"
#include "actors/monitor/tallies/predecessors.h"
#include "actors/monitor/tree/followers.h"
#include "actors/monitor/vault/operations.h"

namespace dfs {

namespace {

// `seal.crc32c` is that of the stored bytes.
Result<void> accept_healed(VersionedRows& rows, ObjectId lost, const StoredObject& stored,
                           uint64_t size, uint32_t crc32c) {
  CommitFile upload;
  upload.path = "object " + std::to_string(lost);
  upload.size = size;
  upload.crc32c = crc32c;
  upload.layout = stored.layout;
  upload.writes = stored.writes;
  upload.copies = stored.copies;
  upload.seal = stored.seal;
  upload.content_wrapped = true;  // it was in this pool before
  return accept_object(rows, upload, 0);
}

}  // namespace

Result<Done> heal_successor(VersionedRows& rows, const HealSuccessor& command) {
  const StoredObject& stored = command.stored;
  const std::string name = "object " + std::to_string(command.lost);
  if (const char* why = stored.layout.invalid()) return Error{Code::invalid, name + ": " + why};
  DFS_VALUE(const auto lost, rows.get<ObjectRow>(keys::object(command.lost)));
  DFS_VALUE(const std::vector<Predecessor> all, predecessors_of(rows, command.lost));
  if (!lost || !lost->has_own_bytes() || lost->stands_for == 0 || all.empty()) {
    return Error{Code::conflict, name + " does not wait for the vault"};
  }
  const ObjectRow& former = all.front().row;
  if (command.crc32c != former.crc32c || stored.layout.block_bytes != former.block_bytes) {
    return Error{Code::corrupt, "the vault has other bytes for " + name};
  }
  StoredObject summed = stored;
  summed.seal.crc32c = command.crc32c;
  DFS_CHECK(accept_healed(rows, command.lost, summed, content_size_of(former), command.crc32c));
  const ObjectId id = stored.layout.object;
  DFS_VALUE(ObjectRow row, rows.require<ObjectRow>(keys::object(id)));
  row.seal.made_for = stored.seal.made_for;
  rows.put(keys::object(id), std::move(row));
  DFS_CHECK(forward_object(rows, lost->stands_for, id));
  return Done{};
}

// The new object is not compressed. The mover does that afterwards.
Result<Done> heal_from_point(VersionedRows& rows, const HealFromPoint& command) {
  const StoredObject& stored = command.stored;
  const std::string name = "object " + std::to_string(command.lost);
  if (const char* why = stored.layout.invalid()) return Error{Code::invalid, name + ": " + why};
  DFS_VALUE(const auto lost, rows.get<ObjectRow>(keys::object(command.lost)));
  DFS_VALUE(const std::vector<SourcePoint> all, source_points_of(rows, command.lost));
  if (!lost || !lost->has_own_bytes() || all.empty()) {
    return Error{Code::conflict, name + " does not wait for the vault"};
  }
  const FileRangesRow& file = all.front().contents.front().file;
  if (command.crc32c != file.crc32c) {
    return Error{Code::corrupt, "the vault has other bytes for " + name};
  }
  DFS_CHECK(accept_healed(rows, command.lost, stored, content_size_of(*lost), command.crc32c));
  const ObjectId named = lost->stands_for != 0 ? lost->stands_for : command.lost;
  DFS_CHECK(forward_object(rows, named, stored.layout.object));
  if (lost->seal.compression.is_set())
    DFS_CHECK(mark_follower(rows, file.ino, {.compresses = true}));
  return Done{};
}

Result<Done> give_up_source_points(VersionedRows& rows, const ReleaseSourcePoints& command) {
  DFS_CHECK(release_source_points(rows, command.lost));
  return Done{};
}

// As in pack_objects(), a member that has died meanwhile must not stay in the new pack.
Result<Done> heal_members(VersionedRows& rows, const HealMembers& command) {
  NewPack pack(rows, command.pack);
  DFS_CHECK(pack.accept());
  bool has_dead = false;
  for (const PackMove& move : command.moves) {
    DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(move.object)));
    if (!row || row->pack != move.from) {
      has_dead = true;
      continue;
    }
    DFS_CHECK(release_bytes(rows, move.object, *row, false));
    const FileRange place{move.pack_offset, row->size};
    DFS_CHECK(pack.take(move.object, std::move(*row), place));
  }
  DFS_CHECK(pack.finish(has_dead));
  return Done{};
}

}  // namespace dfs
