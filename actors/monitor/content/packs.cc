#include "actors/monitor/content/packs.h"

#include <algorithm>

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/replacement.h"
#include "actors/monitor/rows/stored_forms.h"
#include "actors/monitor/rows/vault_rows.h"
#include "actors/monitor/tree/operations.h"
#include "messages/blocks.h"
#include "messages/key_wrap.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

template <class Change>
Result<void> change_counts(VersionedRows& rows, Change change) {
  DFS_VALUE(PackingRow packing, packing_of(rows));
  change(packing.state);
  rows.put(keys::kPacking, packing);
  return {};
}

// Encrypted bytes stay in the pool of their key, also when their file has moved.
Result<PoolId> pool_of_bytes(VersionedRows& rows, const SmallBytesRow& bytes,
                             const std::string& name) {
  if (bytes.wrapped) {
    DFS_VALUE(const auto key,
              rows.get<PoolKeyRow>(keys::pool_key(wrapped_with(bytes.bytes.bytes))));
    if (key) return key->pool;
  }
  if (name.empty()) return PoolId{0};
  DFS_VALUE(const auto pool, rows.get<PoolRow>(keys::pool(name)));
  return pool ? pool->id : PoolId{0};
}

Result<void> end_pack(VersionedRows& rows, ObjectId id, const PackRow& pack) {
  DFS_VALUE(ObjectRow object, rows.require<ObjectRow>(keys::object(id)));
  DFS_CHECK(change_counts(rows, [&](Packing& counts) {
    --counts.packs;
    counts.pack_bytes -= object.size;
    counts.to_rewrite -= pack.marked ? 1 : 0;
  }));
  rows.erase<PackRow>(keys::pack(id));
  rows.erase<PackMembersRow>(keys::pack_members(id));
  if (pack.marked) rows.erase<RewriteRow>(keys::rewrite(id));
  rows.erase<RewriteRow>(keys::tiny_pack(id, pack));
  return end_object(rows, id, std::move(object));
}

// Stores the row of a pack that has lost a member.
Result<void> judge_pack(VersionedRows& rows, ObjectId id, PackRow pack, bool for_good) {
  if (pack.members == 0) return end_pack(rows, id, pack);
  const bool is_half_dead = pack.room > 0 && 2 * pack.live_bytes <= pack.room;
  if ((is_half_dead || for_good) && !pack.stays && !std::exchange(pack.marked, true)) {
    rows.insert(keys::rewrite(id), RewriteRow{rows.time_ms()});
    DFS_CHECK(change_counts(rows, [](Packing& counts) { ++counts.to_rewrite; }));
  }
  rows.put(keys::pack(id), std::move(pack));
  return {};
}

Result<void> mark_former_pack(VersionedRows& rows, ObjectId id) {
  DFS_VALUE(auto pack, rows.get<PackRow>(keys::pack(id)));
  return pack ? judge_pack(rows, id, std::move(*pack), true) : Result<void>();
}

// A member that moves to another pool leaves its bytes in a pack that may live on. The row names
// such packs, so that `history forget` finds them.
Result<void> remember_pack(VersionedRows& rows, ObjectRow& row) {
  constexpr size_t kFormerPacksMax = 4;
  if (rows.level() < kServersLevel) return {};
  row.former_packs.push_back(row.pack);
  if (row.former_packs.size() <= kFormerPacksMax) return {};
  const ObjectId oldest = row.former_packs.front();
  row.former_packs.erase(row.former_packs.begin());
  return mark_former_pack(rows, oldest);
}

// The packer has seen the object a moment ago.
Result<bool> move_into(VersionedRows& rows, NewPack& pack, const PackMove& move,
                       bool changes_pool) {
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(move.object)));
  if (!row || row->pack != move.from) return false;
  if (row->placed && row->pack == 0 && row->pool != pack.pool()) return false;
  if (changes_pool) {
    DFS_VALUE(const PackRow former, rows.require<PackRow>(keys::pack(move.from)));
    const bool changes_only_format = former.pool == pack.pool() && rows.level() >= kFencingLevel;
    if (!changes_only_format) mark_moved(rows, *row, former.pool);
    DFS_CHECK(remember_pack(rows, *row));
  }
  DFS_CHECK(release_bytes(rows, move.object, *row, false));
  const FileRange place{move.pack_offset, row->size};
  DFS_CHECK(pack.take(move.object, std::move(*row), place));
  return true;
}

}  // namespace

Result<bool> packs_are_on(VersionedRows& rows) {
  if (rows.level() < kPacksLevel) return false;
  DFS_VALUE(const PackingRow packing, packing_of(rows));
  return packing.state.on;
}

Result<void> queue_for_packing(VersionedRows& rows, ObjectId id, const std::string& pool,
                               PackEntry entry) {
  DFS_VALUE(const bool on, packs_are_on(rows));
  if (!on) return {};
  DFS_VALUE(ObjectRow row, rows.require<ObjectRow>(keys::object(id)));
  if (row.size != 0) return {};
  DFS_VALUE(const auto bytes, rows.require<SmallBytesRow>(keys::small_bytes(id)));
  if (bytes.size() <= kTinyBytesMax) return {};
  row.size = entry.length = bytes.size();
  if (!row.placed) {
    DFS_VALUE(row.pool, pool_of_bytes(rows, bytes, pool));
  }
  if (entry.path.size() > kPathBytesMax) entry.path.clear();
  if (entry.written_ms == 0) entry.written_ms = rows.time_ms();
  row.resident = rows.level() >= kServersLevel && row.size <= kResidentBytesMax && !row.placed &&
                 entry.file_offset == FileHint::kWhole;
  rows.insert(keys::queued(id, row), StoredWaitingRow::of(std::move(entry)));
  rows.put(keys::object(id), row);
  return count_waiting(rows, row, true);
}

Result<void> count_waiting(VersionedRows& rows, const ObjectRow& row, bool arrives) {
  DFS_VALUE(PackingRow packing, packing_of(rows));
  const auto change = [&](uint64_t& count, uint64_t by) {
    count = arrives ? count + by : count - std::min(count, by);
  };
  change(row.resident ? packing.resident : packing.state.waiting, 1);
  if (!row.resident) change(packing.state.waiting_bytes, row.size);
  if (rows.level() >= kServersLevel) {
    std::vector<PoolBacklog>& all = row.resident ? packing.residents : packing.backlogs;
    const auto own = std::ranges::find(all, row.pool, &PoolBacklog::pool);
    change(own != all.end() ? own->bytes : all.emplace_back(PoolBacklog{row.pool}).bytes, row.size);
    std::erase_if(all, [](const PoolBacklog& each) { return each.bytes == 0; });
  }
  rows.put(keys::kPacking, std::move(packing));
  return {};
}

Result<ObjectId> spill_content(VersionedRows& rows, Reasons& reasons, FileContent& content,
                               bool always) {
  if (content.bytes.bytes.empty() || (content.size <= kTinyBytesMax && !always)) return ObjectId{0};
  DFS_VALUE(const bool on, packs_are_on(rows));
  if (!on && content.size <= kInlineBytesMax && !always) return ObjectId{0};
  DFS_VALUE(const ObjectId id,
            reasons.make_small_object({std::exchange(content.bytes, {}), content.encrypted}));
  content.slices = {{0, content.size, id, 0}};
  content.sliced = true;
  return id;
}

Result<void> queue_whole_file(VersionedRows& rows, ObjectId id, const std::string& path, Ino ino) {
  if (id == 0) return {};
  DFS_VALUE(const std::string pool, pool_for(rows, path));
  DFS_VALUE(const InodeRow file, rows.require<InodeRow>(keys::inode(ino)));
  return queue_for_packing(rows, id, pool, {.path = path, .ino = ino, .mode = file.mode});
}

Result<void> release_bytes(VersionedRows& rows, ObjectId id, const ObjectRow& row, bool for_good) {
  if (row.pack == 0) {
    rows.erase<SmallBytesRow>(keys::small_bytes(id));
    if (row.size == 0) return {};
    rows.erase<WaitingRow>(keys::queued(id, row));
    return count_waiting(rows, row, false);
  }
  if (for_good) {
    for (const ObjectId former : row.former_packs) DFS_CHECK(mark_former_pack(rows, former));
  }
  const uint64_t saved = saved_by_frames(row.size, row.frames);
  DFS_CHECK(change_counts(rows, [&](Packing& counts) {
    --counts.members;
    counts.saved_bytes -= saved;
    counts.member_bytes -= row.size;
  }));
  DFS_VALUE(PackRow pack, rows.require<PackRow>(keys::pack(row.pack)));
  --pack.members;
  pack.live_bytes -= bytes_in_pack(row.size, row.frames);
  pack.saved_bytes -= saved;
  return judge_pack(rows, row.pack, std::move(pack), for_good);
}

// The plan of a pack names only one of its files.
Result<void> check_pool_of_pack(VersionedRows& rows, const std::string& path, PoolId pool) {
  DFS_VALUE(const std::string name, pool_for(rows, path));
  DFS_VALUE(const auto row, rows.get<PoolRow>(keys::pool(name.empty() ? kDefaultPool : name)));
  if (row.value_or(PoolRow()).id == pool) return {};
  return because(reason::kPool, error_at(Code::conflict, "the pack is in another pool than", path));
}

CommitFile upload_of(const StoredPack& pack) {
  CommitFile upload;
  upload.path = "a pack";
  upload.size = pack.size;
  upload.crc32c = pack.crc32c;
  upload.layout = pack.object.layout;
  upload.writes = pack.object.writes;
  upload.copies = pack.object.copies;
  upload.content_wrapped = pack.is_encrypted();
  return upload;
}

// The pack counts one member more until finish(). So it outlives a member that the same command
// replaces.
Result<void> NewPack::accept() {
  if (const char* const why = stored_.invalid()) return Error{Code::malformed, why};
  DFS_CHECK(accept_object(rows_, upload_of(stored_), 0));
  return add_row();
}

Result<void> NewPack::accept_replacement() {
  if (const char* const why = stored_.invalid()) return Error{Code::malformed, why};
  DFS_VALUE(const CommitFile upload,
            with_all_copies(rows_, upload_of(stored_), Replacement::repack));
  DFS_CHECK(accept_object(rows_, upload, 0));
  return add_row();
}

Result<void> NewPack::accept_found() {
  ObjectRow object;
  object.size = stored_.size;
  object.crc32c = stored_.crc32c;
  object.created_ms = rows_.time_ms();
  DFS_CHECK(add_object(rows_, stored_.object.layout, std::move(object)));
  return add_row();
}

Result<void> NewPack::add_row() {
  DFS_VALUE(pool_, meant_pool(rows_, stored_.object.layout.group_of(0)));
  PackRow pack{stored_.key, pool_, 1};
  pack.compressed = stored_.compressed && rows_.level() >= kFencingLevel;
  rows_.insert(keys::pack(id()), std::move(pack));
  return change_counts(rows_, [&](Packing& counts) {
    ++counts.packs;
    counts.pack_bytes += stored_.size;
  });
}

Result<void> NewPack::take(ObjectId member, ObjectRow row, const FileRange& place) {
  if (rows_.level() >= kFencingLevel) row.frames = stored_.frames_at(place.offset);
  if (!are_frames_of(place.length, row.frames))
    return Error{Code::invalid, "the frames of a member of a pack do not fit its length"};
  const uint64_t bytes = bytes_in_pack(place.length, row.frames);
  const uint64_t saved = saved_by_frames(place.length, row.frames);
  if (place.offset < end_ || place.offset > stored_.size || bytes > stored_.size - place.offset ||
      members_.objects.size() == kPackMembersMax) {
    return Error{Code::invalid, "the members of a pack overlap, end behind it, or are too many"};
  }
  if (members_.objects.empty()) first_offset_ = place.offset;
  members_.objects.push_back(member);
  end_ = place.offset + bytes;
  row.size = place.length;
  row.pool = 0;
  row.resident = false;
  row.pack = id();
  row.pack_offset = place.offset;
  rows_.put(keys::object(member), std::move(row));
  DFS_VALUE(PackRow pack, rows_.require<PackRow>(keys::pack(id())));
  ++pack.members;
  pack.live_bytes += bytes;
  pack.saved_bytes += saved;
  rows_.put(keys::pack(id()), std::move(pack));
  return change_counts(rows_, [&](Packing& counts) {
    ++counts.members;
    counts.member_bytes += place.length;
    counts.saved_bytes += saved;
  });
}

Result<void> NewPack::finish(bool for_good) {
  DFS_VALUE(PackRow pack, rows_.require<PackRow>(keys::pack(id())));
  --pack.members;
  pack.room = stored_.size - first_offset_;
  rows_.insert(keys::pack_members(id()), std::move(members_));
  if (rows_.level() >= kServersLevel) list_if_tiny(rows_, id(), pack);
  return judge_pack(rows_, id(), std::move(pack), for_good);
}

// A member that died during the copy may have been forgotten for good. So the new pack must not
// keep its bytes.
Result<Done> pack_objects(VersionedRows& rows, const PackObjects& request) {
  NewPack pack(rows, request.pack);
  DFS_CHECK(pack.accept_replacement());
  bool has_dead = false;
  for (const PackMove& move : request.moves) {
    DFS_VALUE(const bool moved, move_into(rows, pack, move, request.changes_pool));
    has_dead = has_dead || !moved;
  }
  DFS_CHECK(pack.finish(has_dead));
  return Done{};
}

Result<Packing> start_packing(VersionedRows& rows, const StartPacking&) {
  DFS_VALUE(PackingRow packing, packing_of(rows));
  if (packing.state.on) return packing.state;
  packing.state.on = packing.state.searching = true;
  rows.put(keys::kPacking, packing);
  rows.note("packs-turned-on", {});
  return packing.state;
}

Result<Packing> get_packing(Rows& rows, const GetPacking&, const Requester& who) {
  DFS_VALUE(const auto heads, rows.get<HeadsRow>(keys::heads()));
  if (!heads || heads->level < kPacksLevel) return Packing();
  DFS_VALUE(const PackingRow packing, packing_of(rows));
  Packing told = who.admin && who.below.empty() ? packing.state : Packing{packing.state.on};
  size_t pools = 0;
  const std::string prefix(1, keys::kPool);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto, auto) { return ++pools < 2; }));
  told.many_pools = pools > 1;
  return told;
}

}  // namespace dfs
