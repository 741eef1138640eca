#include "actors/monitor/tallies/predecessors.h"

#include <map>

#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

namespace {

// Both by the new objects.
struct NewPredecessors {
  std::map<ObjectId, std::vector<Predecessor>> objects;
  std::map<ObjectId, std::vector<SourcePoint>> points;
};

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
  if (!all.empty()) found.objects[successor.id] = std::move(all);
  DFS_VALUE(std::vector<SourcePoint> points, source_points_of(rows, former->id));
  if (!points.empty()) found.points[successor.id] = std::move(points);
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
        add_member(found.objects[left.to], first->object, first->pack_key,
                   *std::ranges::find(first->members, member.object, &FormerMember::object));
      } else if (saved) {
        add_member(found.objects[left.to], from, left.former_key, member);
      }
    }
    DFS_VALUE(std::vector<SourcePoint> points, source_points_of(rows, from));
    for (SourcePoint& point : points) {
      std::erase_if(point.contents, [&left](const SourceContent& each) {
        return !std::ranges::contains(left.members, each.member, &FormerMember::object);
      });
      if (!point.contents.empty()) found.points[left.to].push_back(std::move(point));
    }
  }
  return {};
}

// Until now, these bytes have travelled with the table.
Result<void> add_first_packs(PendingRows& rows, const VaultPoint& newest, NewPredecessors& found) {
  std::map<ObjectId, std::vector<SourceContent>> by_pack;
  for (const ObjectId id : gone_from_heads(rows)) {
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(id)));
    if (!row || row->pack == 0) continue;
    DFS_VALUE(const auto file, rows.get<FileRangesRow>(keys::file_ranges(id)));
    by_pack[row->pack].push_back({id, file.value_or(FileRangesRow())});
  }
  for (auto& [pack, contents] : by_pack)
    found.points[pack].push_back({newest, rows.index(), std::move(contents)});
  return {};
}

Result<void> add_own_object(PendingRows& rows, ObjectId id, const VaultPoint& newest,
                            NewPredecessors& found) {
  const std::string key = keys::file_ranges(id);
  if (!rows.is_added(key)) return {};
  DFS_VALUE(FileRangesRow file, rows.require<FileRangesRow>(key));
  rows.erase(key);
  found.points[id].push_back({newest, rows.index(), {{0, std::move(file)}}});
  return {};
}

}  // namespace

std::vector<ObjectId> gone_from_heads(const PendingRows& rows) {
  std::vector<ObjectId> objects;
  rows.visit_changes(keys::kSmallBytes, [&](auto& key, auto& before, auto& now) {
    if (before && !now) objects.push_back(read_u64(key, 1));
  });
  return objects;
}

Result<std::set<ObjectId>> note_predecessors(PendingRows& rows,
                                             const std::vector<ChangedObject>& changes,
                                             const VaultPoint& newest) {
  NewPredecessors found;
  bool has_new_pack = false;
  for (const ChangedObject& each : changes) {
    if (each.before || !each.now) continue;
    if (each.now->stands_for != 0) DFS_CHECK(add_successor(rows, each, changes, found));
    DFS_CHECK(add_own_object(rows, each.id, newest, found));
    has_new_pack = has_new_pack || rows.is_added(keys::pack(each.id));
  }
  if (has_new_pack) {
    DFS_CHECK(add_packs(rows, found));
    DFS_CHECK(add_first_packs(rows, newest, found));
  }
  std::set<ObjectId> objects;
  for (auto& [id, all] : found.objects) {
    for (const Predecessor& each : all)
      rows.put(keys::numbered(keys::kept_for_new(each.object), id), MarkRow());
    rows.put(keys::predecessors(id), PredecessorsRow{std::move(all)});
    objects.insert(id);
  }
  for (auto& [id, all] : found.points) {
    for (const SourcePoint& each : all) rows.put(keys::kept_point(each.newest, id), MarkRow());
    rows.put(keys::source_points(id), SourcePointsRow{std::move(all)});
    objects.insert(id);
  }
  return objects;
}

Result<void> forget_file_ranges(PendingRows& rows, const std::vector<ObjectId>& objects) {
  for (const ObjectId id : objects) {
    DFS_VALUE(const auto row, rows.get<FileRangesRow>(keys::file_ranges(id)));
    if (row) rows.erase(keys::file_ranges(id));
  }
  return {};
}

Result<void> release_source_points(PendingRows& rows, ObjectId id) {
  DFS_VALUE(const std::vector<SourcePoint> all, source_points_of(rows, id));
  for (const SourcePoint& each : all) rows.erase(keys::kept_point(each.newest, id));
  if (!all.empty()) rows.erase(keys::source_points(id));
  return {};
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
  return release_source_points(rows, id);
}

}  // namespace dfs
