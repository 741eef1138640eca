#include "actors/monitor/jobs/pack_draft.h"

#include <map>

#include "actors/monitor/mounts/inode_paths.h"
#include "messages/key_wrap.h"

namespace dfs {

namespace {

constexpr size_t kOldPacksMax = 16;  // for one new pack
constexpr size_t kMarksAtOnce = 256;
constexpr size_t kMergedPacksMax = 64;
constexpr size_t kTinyPacksAtOnce = 4096;
constexpr uint64_t kPackEntryBytes = 256;  // about so much of a pack's table is for one member

// The number at the end of a key.
uint64_t number_in(std::string_view key) {
  return read_u64(key, key.size() - sizeof(uint64_t));
}

Result<std::string> waiting_bytes(Rows& rows, ObjectId id, const Unwrap& unwrap) {
  DFS_VALUE(SmallBytesRow row, rows.require<SmallBytesRow>(keys::small_bytes(id)));
  if (!row.wrapped) return std::move(row.bytes.bytes);
  return unwrap(std::string(kContentPurpose), row.bytes.bytes);
}

Result<OldPack> old_pack(Rows& rows, ObjectId id) {
  DFS_VALUE(const ObjectRow object, rows.require<ObjectRow>(keys::object(id)));
  OldPack pack{id, {}, object.size};
  DFS_VALUE(const auto all, rows.require<PackMembersRow>(keys::pack_members(id)));
  for (const ObjectId member : all.objects) {
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(member)));
    if (row && row->pack == id)
      pack.members.push_back({member, {row->pack_offset, row->size}, row->frames});
  }
  return pack;
}

Result<void> add_queued(Rows& rows, const std::string& queue, PackDraft& draft, ObjectId& next,
                        const QueueChoice& choice, const Unwrap& unwrap) {
  if (choice.bytes == 0 || draft.is_full()) return {};
  const uint64_t enough = std::min<uint64_t>(choice.bytes, kPackBytes - draft.bytes);
  std::vector<std::pair<ObjectId, PackEntry>> found;
  uint64_t bytes = 0;
  const auto take = [&](std::string_view key, std::string_view value) {
    Result<WaitingRow> row = decode<WaitingRow>(value);
    if (!row) return true;
    if (draft.moves.empty() && found.empty() && row->entry.written_ms > choice.due_ms) return false;
    bytes += row->entry.length;
    found.emplace_back(number_in(key), std::move(row->entry));
    return bytes < enough && draft.moves.size() + found.size() < kPackMembersMax;
  };
  DFS_CHECK(rows.scan(keys::numbered(queue, next), after_prefix(queue), take));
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
  return draft.moves.empty() ? unread : Result<void>();
}

}  // namespace

void PackDraft::add(PackMove move, PackItem item) {
  bytes += item.bytes.size() + kTagBytes;
  moves.push_back(move);
  items.push_back(std::move(item));
}

Result<PackDraft> draft_of_waiting(Rows& rows, PoolId pool, ObjectId& next, int64_t due_ms,
                                   const Unwrap& unwrap) {
  PackDraft draft{pool};
  DFS_CHECK(add_queued(rows, keys::waiting_in(pool), draft, next, {due_ms}, unwrap));
  return draft;
}

Result<void> add_residents(Rows& rows, PackDraft& draft, ObjectId& next, const QueueChoice& choice,
                           const Unwrap& unwrap) {
  return add_queued(rows, keys::residents_in(draft.pool), draft, next, choice, unwrap);
}

Result<Rewrites> packs_to_rewrite(Rows& rows, ObjectId& next, const RewriteChoice& choice) {
  std::vector<std::pair<ObjectId, bool>> marked;  // and whether it is due
  const auto take = [&](std::string_view key, std::string_view value) {
    const Result<RewriteRow> row = decode<RewriteRow>(value);
    marked.emplace_back(number_in(key), row && row->marked_ms <= choice.due_ms);
    return marked.size() < kMarksAtOnce;
  };
  DFS_CHECK(rows.scan(keys::rewrite(next), after_prefix(keys::kRewrites), take));
  Rewrites found{.more = marked.size() == kMarksAtOnce};
  uint64_t bytes = 0;
  uint64_t members = 0;
  for (const auto& [id, is_due] : marked) {
    next = id + 1;
    if (!is_due) continue;
    DFS_VALUE(const PackRow row, rows.require<PackRow>(keys::pack(id)));
    if (row.pool != choice.pool) continue;
    const auto fits = [&](uint64_t live_bytes, uint64_t count) {
      return live_bytes + count * kPackEntryBytes <= choice.room;
    };
    if (!fits(row.expanded_bytes(), row.members)) {
      found.too_large = true;
      continue;
    }
    bytes += row.expanded_bytes();
    members += row.members;
    const bool joins = fits(bytes, members) && bytes <= kPackBytes && members <= kPackMembersMax &&
                       found.packs.size() < kOldPacksMax;
    if (!found.packs.empty() && !joins) {
      next = id;
      found.more = true;
      break;
    }
    DFS_VALUE(found.packs.emplace_back(), old_pack(rows, id));
  }
  return found;
}

Result<std::vector<ObjectId>> due_tiny_packs(Rows& rows, const RewriteChoice& choice) {
  const std::string prefix = keys::tiny_packs_in(choice.pool);
  const size_t enough = choice.compress ? kMergedCompressedPacksMin : kMergedPacksMin;
  std::vector<ObjectId> due;
  uint64_t pool_key = 0;
  size_t seen = 0;
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](std::string_view key, auto value) {
    const uint64_t its_key = read_u64(key, prefix.size());
    if (std::exchange(pool_key, its_key) != its_key) {
      if (due.size() >= enough) return false;
      due.clear();
    }
    const Result<RewriteRow> row = decode<RewriteRow>(value);
    if (row && row->marked_ms <= choice.due_ms) due.push_back(number_in(key));
    return due.size() < kMergedPacksMax && ++seen < kTinyPacksAtOnce;
  }));
  if (due.size() < enough) due.clear();
  return due;
}

Result<std::vector<OldPack>> packs_to_merge(Rows& rows, const RewriteChoice& choice) {
  DFS_VALUE(const std::vector<ObjectId> due, due_tiny_packs(rows, choice));
  std::vector<OldPack> packs;
  uint64_t bytes = 0;
  uint64_t members = 0;
  for (const ObjectId id : due) {
    DFS_VALUE(const PackRow row, rows.require<PackRow>(keys::pack(id)));
    bytes += row.expanded_bytes();
    members += row.members;
    if (bytes > kPackBytes || members > kPackMembersMax) break;
    if (bytes + members * kPackEntryBytes > choice.room) break;
    DFS_VALUE(packs.emplace_back(), old_pack(rows, id));
  }
  if (packs.size() == 1) packs.clear();
  return packs;
}

Result<std::vector<OldPack>> packs_of_members(Rows& rows, const std::vector<ObjectId>& members) {
  std::vector<OldPack> packs;
  for (const ObjectId member : members) {
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(member)));
    if (!row || row->pack == 0) continue;
    if (packs.empty() || packs.back().id != row->pack) packs.push_back({row->pack});
    packs.back().members.push_back({member, {row->pack_offset, row->size}, row->frames});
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
  for (const auto& [object, place, frames] : old.members) {
    if (draft.is_full()) break;  // the old pack stays marked
    const PackMember member = member_at(key, place.offset, place.length, frames);
    Result<std::string> content =
        open_member(member, bytes.substr(place.offset, member.stored().length));
    if (content)
      draft.add({object, old.id}, {std::move(entries[place.offset]), std::move(*content)});
    opens_all = opens_all && content.ok();
  }
  return opens_all;
}

void name_members(PackDraft& draft, std::string_view secret) {
  for (size_t i = 0; i < draft.items.size(); ++i) {
    PackEntry& entry = draft.items[i].entry;
    entry.object = draft.moves[i].object;
    entry.proof = proof_of_member(secret, entry.object);
  }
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
