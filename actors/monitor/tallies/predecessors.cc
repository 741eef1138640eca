#include "actors/monitor/tallies/predecessors.h"

#include <map>

#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

namespace {

using NewPredecessors = std::map<ObjectId, std::vector<Predecessor>>;  // by the new objects

// If the vault has not got `former` either, the predecessors of that one stay.
Result<std::vector<Predecessor>> inherited_from(Rows& rows, ObjectId former) {
  DFS_VALUE(const auto sent, sent_object(rows, former));
  if (sent) return std::vector<Predecessor>();
  return predecessors_of(rows, former);
}

Result<void> add_successor(Rows& rows, const ChangedObject& successor,
                           const std::vector<ChangedObject>& changes, NewPredecessors& found) {
  const ObjectId named = successor.now->stands_for;
  const auto former = std::ranges::find_if(changes, [named](const ChangedObject& each) {
    return each.before && !each.now && (each.id == named || each.before->stands_for == named);
  });
  if (former == changes.end()) return {};
  DFS_VALUE(std::vector<Predecessor> all, inherited_from(rows, former->id));
  DFS_VALUE(const auto saved, rows.get<SavedRow>(keys::saved(former->id)));
  if (all.empty() && saved) {
    ObjectRow& row = all.emplace_back(Predecessor{former->id}).row;
    row.size = former->before->size;
    row.crc32c = former->before->crc32c;
    row.block_bytes = former->before->block_bytes;
    row.created_ms = former->before->created_ms;
    row.seal = former->before->seal;
  }
  if (!all.empty()) found[successor.id] = std::move(all);
  return {};
}

// The members that have gone from one pack into another one.
struct RepackedMembers {
  ObjectId to = 0;
  Blob former_key = {};
  std::vector<FormerMember> members = {};
};

// By their former packs.
Result<std::map<ObjectId, RepackedMembers>> repacked_members(const PendingRows& rows) {
  std::map<ObjectId, RepackedMembers> all;
  Result<void> decoded;
  rows.visit_changes(keys::kObject, [&](auto& key, auto& before, auto& now) {
    const ObjectId id = read_u64(key, 1);
    if (!is_small_object(id) || !before || !now) return;
    const Result<ObjectRow> from = decode<ObjectRow>(*before);
    const Result<ObjectRow> to = decode<ObjectRow>(*now);
    if (!from || !to) decoded = from ? to.error() : from.error();
    if (!decoded || from->pack == 0 || from->pack == to->pack) return;
    all[from->pack].to = to->pack;
    all[from->pack].members.push_back({id, from->pack_offset, from->frames});
  });
  const std::string_view prefix = keys::kPacks;
  rows.visit_changes(prefix.front(), [&](auto& key, auto& before, auto&) {
    if (!before || !key.starts_with(prefix)) return;
    const auto left = all.find(read_u64(key, prefix.size()));
    if (left == all.end()) return;
    const Result<PackRow> pack = decode<PackRow>(*before);
    if (pack) left->second.former_key = pack->key;
    if (!pack) decoded = pack.error();
  });
  DFS_CHECK(decoded);
  return all;
}

void add_member(std::vector<Predecessor>& all, ObjectId pack, const Blob& key,
                const FormerMember& member) {
  const auto known = std::ranges::find(all, pack, &Predecessor::object);
  (known != all.end() ? *known : all.emplace_back(Predecessor{pack, {}, key}))
      .members.push_back(member);
}

Result<void> add_packs(PendingRows& rows, NewPredecessors& found) {
  DFS_VALUE(const auto repacked, repacked_members(rows));
  for (const auto& [from, left] : repacked) {
    DFS_VALUE(const std::vector<Predecessor> earlier, inherited_from(rows, from));
    DFS_VALUE(const auto saved, rows.get<SavedRow>(keys::saved(from)));
    for (const FormerMember& member : left.members) {
      if (const Predecessor* const first = predecessor_with(earlier, member.object)) {
        add_member(found[left.to], first->object, first->pack_key,
                   *std::ranges::find(first->members, member.object, &FormerMember::object));
      } else if (saved) {
        add_member(found[left.to], from, left.former_key, member);
      }
    }
  }
  return {};
}

}  // namespace

Result<std::vector<ObjectId>> note_predecessors(PendingRows& rows,
                                                const std::vector<ChangedObject>& changes) {
  NewPredecessors found;
  bool has_new_pack = false;
  for (const ChangedObject& each : changes) {
    if (each.before || !each.now) continue;
    if (each.now->stands_for != 0) DFS_CHECK(add_successor(rows, each, changes, found));
    has_new_pack = has_new_pack || rows.is_added(keys::pack(each.id));
  }
  if (has_new_pack) DFS_CHECK(add_packs(rows, found));
  std::vector<ObjectId> objects;
  for (auto& [id, all] : found) {
    for (const Predecessor& each : all)
      rows.put(keys::numbered(keys::kept_for_new(each.object), id), MarkRow());
    rows.put(keys::predecessors(id), PredecessorsRow{std::move(all)});
    objects.push_back(id);
  }
  return objects;
}

// A point may lack the new object, if no node gave it. So a dead predecessor dies once more.
Result<void> release_predecessors(PendingRows& rows, ObjectId id) {
  DFS_VALUE(const std::vector<Predecessor> all, predecessors_of(rows, id));
  for (const Predecessor& each : all) {
    rows.erase(keys::numbered(keys::kept_for_new(each.object), id));
    DFS_VALUE(auto saved, rows.get<SavedRow>(keys::saved(each.object)));
    if (!saved || saved->died == 0) continue;
    saved->died = rows.index();
    rows.put(keys::saved(each.object), *saved);
  }
  if (!all.empty()) rows.erase(keys::predecessors(id));
  return {};
}

}  // namespace dfs
