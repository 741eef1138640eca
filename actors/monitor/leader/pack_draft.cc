#include "actors/monitor/leader/pack_draft.h"

#include <map>

#include "actors/monitor/mounts/inode_paths.h"
#include "messages/key_wrap.h"

namespace dfs {

namespace {

constexpr size_t kOldPacksMax = 16;  // for one new pack

// The number at the end of a key.
uint64_t number_in(std::string_view key) {
  return read_u64(key, key.size() - sizeof(uint64_t));
}

Result<std::string> waiting_bytes(Rows& rows, ObjectId id, const Unwrap& unwrap) {
  DFS_VALUE(SmallBytesRow row, rows.require<SmallBytesRow>(keys::small_bytes(id)));
  if (!row.wrapped) return std::move(row.bytes.bytes);
  return unwrap(std::string(kContentPurpose), row.bytes.bytes);
}

Result<OldPack> old_pack(Rows& rows, ObjectId id, PoolId pool) {
  OldPack pack{id, pool, {}};
  DFS_VALUE(const auto all, rows.require<PackMembersRow>(keys::pack_members(id)));
  for (const ObjectId member : all.objects) {
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(member)));
    if (row && row->pack == id) pack.members.push_back({member, {row->pack_offset, row->size}});
  }
  return pack;
}

}  // namespace

void PackDraft::add(PackMove move, PackItem item) {
  bytes += item.bytes.size() + kTagBytes;
  moves.push_back(move);
  items.push_back(std::move(item));
}

Result<PackDraft> draft_of_waiting(Rows& rows, PoolId pool, ObjectId& next, int64_t due_ms,
                                   const Unwrap& unwrap) {
  std::vector<std::pair<ObjectId, PackEntry>> found;
  uint64_t bytes = 0;
  const auto take = [&](std::string_view key, std::string_view value) {
    Result<WaitingRow> row = decode<WaitingRow>(value);
    if (!row) return true;
    if (found.empty() && row->entry.written_ms > due_ms) return false;
    bytes += row->entry.length;
    found.emplace_back(number_in(key), std::move(row->entry));
    return bytes < kPackBytes && found.size() < kPackMembersMax;
  };
  DFS_CHECK(rows.scan(keys::waiting(pool, next), after_prefix(keys::waiting_in(pool)), take));
  PackDraft draft{pool};
  Result<void> unread;
  for (auto& [id, entry] : found) {
    next = id + 1;
    Result<std::string> content = waiting_bytes(rows, id, unwrap);
    if (content) {
      draft.add({id}, {std::move(entry), std::move(*content)});
    } else {
      unread = content.error();
    }
  }
  if (draft.moves.empty()) DFS_CHECK(unread);
  return draft;
}

Result<std::vector<OldPack>> packs_to_rewrite(Rows& rows, ObjectId& next, int64_t due_ms) {
  std::vector<ObjectId> due;
  const auto take = [&](std::string_view key, std::string_view value) {
    const Result<RewriteRow> row = decode<RewriteRow>(value);
    if (row && row->marked_ms <= due_ms) due.push_back(number_in(key));
    return due.size() < kOldPacksMax;
  };
  DFS_CHECK(rows.scan(keys::rewrite(next), after_prefix(keys::kRewrites), take));
  std::vector<OldPack> packs;
  uint64_t bytes = 0;
  uint64_t members = 0;
  for (const ObjectId id : due) {
    DFS_VALUE(const PackRow row, rows.require<PackRow>(keys::pack(id)));
    bytes += row.live_bytes;
    members += row.members;
    const bool fits = bytes <= kPackBytes && members <= kPackMembersMax;
    if (!packs.empty() && (!fits || row.pool != packs.front().pool)) break;
    next = id + 1;
    DFS_VALUE(packs.emplace_back(), old_pack(rows, id, row.pool));
  }
  return packs;
}

Result<std::vector<OldPack>> packs_of_members(Rows& rows, const std::vector<ObjectId>& members,
                                              PoolId pool) {
  std::vector<OldPack> packs;
  for (const ObjectId member : members) {
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(member)));
    if (!row || row->pack == 0) continue;
    if (packs.empty() || packs.back().id != row->pack) packs.push_back({row->pack, pool, {}});
    packs.back().members.push_back({member, {row->pack_offset, row->size}});
  }
  return packs;
}

// A client wrote the table, so only the rows say where the members are.
bool add_members(PackDraft& draft, const OldPack& old, std::string_view key,
                 std::string_view bytes) {
  std::map<uint64_t, PackEntry> entries;
  if (auto table = open_table(key, bytes)) {
    for (PlacedEntry& placed : *table) entries[placed.offset] = std::move(placed.entry);
  }
  bool opens_all = true;
  for (const auto& [object, place] : old.members) {
    if (draft.is_full()) break;  // the old pack stays marked
    const PackMember member = member_at(key, place.offset, place.length);
    Result<std::string> content =
        open_member(member, bytes.substr(place.offset, member.stored().length));
    if (content)
      draft.add({object, old.id}, {std::move(entries[place.offset]), std::move(*content)});
    opens_all = opens_all && content.ok();
  }
  return opens_all;
}

void refresh_paths(Rows& rows, PackDraft& draft) {
  size_t path_bytes = 0;
  for (PackItem& item : draft.items) {
    PackEntry& entry = item.entry;
    if (entry.ino != 0) {
      Result<Located> file = locate(rows, At{entry.ino}, superuser());
      if (file && file->inode.links > 0) {
        entry.path = std::move(file->path);
        entry.mode = file->inode.mode;
      }
    }
    if (entry.path.size() > kPathBytesMax || path_bytes > kPackPathBytesMax) entry.path.clear();
    path_bytes += entry.path.size();
  }
}

}  // namespace dfs
