#include "tests/sim/mounts/audit.h"

#include <algorithm>
#include <map>

#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/retrieval/rows.h"
#include "actors/monitor/tree/version_use.h"
#include "tests/sim/mounts/all_rows.h"

namespace dfs::sim {

namespace {

// As much of the version of an S3 key as names objects. A delete marker has no inode.
struct KeyContentRow {
  Blob inode;
  bool counted = false;
  DFS_FIELDS(inode, counted)
};

// As former_content.h says: versions in a row are one reason, unless one holds by itself.
std::map<ObjectId, uint64_t> count_reasons(Table& table) {
  struct Version {
    std::set<ObjectId> objects;
    bool holds;
  };
  std::map<Ino, std::vector<Version>> files;
  for (const auto& [key, row] : all_rows<HistoryRow>(table, {keys::kHistory, keys::kInode})) {
    files[read_u64(key, 2)].push_back(
        {objects_in(decode<InodeRow>(row.value.bytes)->slices), row.holds});
  }
  for (const auto& [key, row] : all_rows<InodeRow>(table, {keys::kInode})) {
    files[read_u64(key, 1)].push_back({objects_in(row.slices), true});
  }
  std::map<ObjectId, uint64_t> reasons;
  for (const auto& [ino, versions] : files) {
    for (size_t i = 0; i < versions.size(); ++i) {
      for (const ObjectId id : versions[i].objects) {
        const bool goes_on = i + 1 < versions.size() && versions[i + 1].objects.contains(id);
        if (versions[i].holds || !goes_on) ++reasons[id];
      }
    }
  }
  for (const auto& [key, row] : all_rows<ObjectRow>(table, {keys::kObject})) {
    for (const ObjectId id : objects_in(row.slices)) ++reasons[id];
  }
  for (const auto& [key, row] : all_rows<KeyContentRow>(table, {keys::kKeyVersion})) {
    if (row.inode.bytes.empty()) continue;
    for (const ObjectId id : objects_in(decode<InodeRow>(row.inode.bytes)->slices)) ++reasons[id];
  }
  for (const auto& [key, row] : all_rows<PackRow>(table, keys::kPacks))
    ++reasons[read_u64(key, key.size() - sizeof(ObjectId))];
  for (const auto& [key, row] : all_rows<MarkRow>(table, {keys::kDeadIndex}))
    ++reasons[read_u64(key, 1)];
  for (const auto& [key, row] : all_rows<retrieval::HeldRow>(table, retrieval::kHeld))
    ++reasons[row.object];
  return reasons;
}

std::string audit_objects(Table& table) {
  std::map<ObjectId, uint64_t> reasons = count_reasons(table);
  size_t small = 0;
  for (const auto& [key, row] : all_rows<ObjectRow>(table, {keys::kObject})) {
    const ObjectId id = read_u64(key, 1);
    const uint64_t counted = row.state == ObjectState::live ? row.copies + 1 : 0;
    if (counted != reasons[id]) {
      return "object " + std::to_string(id) + " counts " + std::to_string(counted) +
             " reasons and has " + std::to_string(reasons[id]);
    }
    if (counted > 0 && row.stands_for != 0) {
      const auto named = *Rows(table).get<ObjectRow>(keys::object(row.stands_for));
      if (counted > 1 || !row.slices.empty() || !named || objects_in(named->slices) != std::set{id})
        return "object " + std::to_string(id) + " is not the successor of one forwarder";
    }
    reasons.erase(id);
    small += is_small_object(id) && row.pack == 0 ? 1 : 0;
  }
  if (!reasons.empty())
    return "object " + std::to_string(reasons.begin()->first) + " is in use and gone";
  return small == count_rows(table, {keys::kSmallBytes}) ? "" : "bytes without their small object";
}

std::string audit_names(Table& table) {
  const auto entries = all_rows<EntryRow>(table, {keys::kEntry});
  std::map<Ino, uint64_t> names;
  for (const auto& [key, row] : entries) ++names[row.ino];
  size_t other_names = 0;
  for (const auto& [key, row] : all_rows<InodeRow>(table, {keys::kInode})) {
    const Ino ino = read_u64(key, 1);
    if (row.type == FileType::directory) continue;
    if (row.links != names[ino])
      return "inode " + std::to_string(ino) + " counts its links wrongly";
    if (row.links == 0 || row.name.empty()) continue;
    other_names += row.links - 1;
    const auto first = entries.find(keys::entry(row.parent, row.name));
    if (first == entries.end() || first->second.ino != ino)
      return "inode " + std::to_string(ino) + " has a wrong name";
  }
  return other_names == count_rows(table, {keys::kOtherName}) ? "" : "rows of names that are gone";
}

std::string audit_version_use(Table& table) {
  VersionUse found;
  for (const auto& [key, row] : all_rows<KeyContentRow>(table, {keys::kKeyVersion})) {
    if (!row.counted) continue;
    const InodeRow inode = *decode<InodeRow>(row.inode.bytes);
    Usage& sum = found[{read_u64(key, 1), inode.uid}];
    sum.bytes += static_cast<int64_t>(inode.size);
    ++sum.files;
  }
  VersionUse stored;
  for (const auto& [key, row] : all_rows<VersionUseRow>(table, {keys::kVersionUse})) {
    const auto uid = static_cast<uint32_t>(read_u64(key, 1 + sizeof(Ino)));
    stored[{read_u64(key, 1), uid}] = {row.bytes, row.files};
  }
  return found == stored ? "" : "the sums of former versions are wrong";
}

}  // namespace

size_t count_rows(Table& table, const std::string& kinds) {
  size_t count = 0;
  for (const char kind : kinds) count += all_rows<MarkRow>(table, {kind}).size();
  return count;
}

std::string audit_packs(Table& table) {
  Rows rows(table);
  Packing found;
  std::map<ObjectId, PackRow> members;
  uint64_t resident = 0;
  std::map<PoolId, uint64_t> resident_bytes;
  for (const auto& [key, row] : all_rows<ObjectRow>(table, {keys::kObject})) {
    const ObjectId id = read_u64(key, 1);
    if (!is_small_object(id)) continue;
    const std::string name = "small object " + std::to_string(id);
    const bool on_heads = rows.get<SmallBytesRow>(keys::small_bytes(id))->has_value();
    if (on_heads == (row.pack != 0)) return name + " has its bytes twice, or not at all";
    const bool is_queued = rows.get<WaitingRow>(keys::queued(id, row))->has_value();
    if (is_queued != (on_heads && row.size != 0)) return name + " waits wrongly";
    if (row.resident && (!is_queued || row.placed)) return name + " is resident wrongly";
    resident += row.resident ? 1 : 0;
    if (row.resident) resident_bytes[row.pool] += row.size;
    const bool waits = is_queued && !row.resident;
    found.waiting += waits ? 1 : 0;
    found.waiting_bytes += waits ? row.size : 0;
    if (on_heads) continue;
    const auto all = *rows.get<PackMembersRow>(keys::pack_members(row.pack));
    if (!all || std::ranges::count(all->objects, id) != 1) return name + " is not in its pack";
    ++members[row.pack].members;
    if (!are_frames_of(row.size, row.frames)) return name + " has the frames of another size";
    members[row.pack].live_bytes += bytes_in_pack(row.size, row.frames);
    members[row.pack].saved_bytes += saved_by_frames(row.size, row.frames);
    ++found.members;
    found.member_bytes += row.size;
  }
  for (const auto& [id, counted] : members) {
    const std::string name = "pack " + std::to_string(id);
    const auto pack = *rows.get<PackRow>(keys::pack(id));
    const auto object = *rows.get<ObjectRow>(keys::object(id));
    if (!pack || !object || object->state != ObjectState::live) return name + " is in use and gone";
    if (pack->members != counted.members || pack->live_bytes != counted.live_bytes ||
        pack->saved_bytes != counted.saved_bytes) {
      return name + " counts its members wrongly";
    }
    if (2 * pack->live_bytes <= pack->room && !pack->marked) return name + " is half dead";
    ++found.packs;
    found.saved_bytes += counted.saved_bytes;
    found.pack_bytes += object->size;
    found.to_rewrite += pack->marked ? 1 : 0;
  }
  if (found.packs != all_rows<MarkRow>(table, keys::kPacks).size()) return "a pack has no member";
  if (found.to_rewrite != all_rows<MarkRow>(table, keys::kRewrites).size() ||
      found.waiting != all_rows<MarkRow>(table, keys::kWaiting).size()) {
    return "the packer has work for something that is gone";
  }
  for (const auto& [key, mark] : all_rows<MarkRow>(table, keys::kTinyPacks)) {
    if (!members.contains(read_u64(key, key.size() - sizeof(ObjectId))))
      return "a tiny pack is gone";
  }
  const PackingRow packing = *packing_of(rows);
  std::map<PoolId, uint64_t> stored_bytes;
  for (const PoolBacklog& each : packing.residents) stored_bytes[each.pool] = each.bytes;
  if (resident != packing.resident || resident_bytes != stored_bytes ||
      resident != all_rows<MarkRow>(table, keys::kResidents).size()) {
    return "the counts of resident objects are wrong";
  }
  const Packing stored = packing.state;
  found.on = stored.on;
  found.searching = stored.searching;
  return encode(found) == encode(stored) ? "" : "the counts of packs are wrong";
}

std::string audit(Table& table) {
  return audit_objects(table) + audit_names(table) + audit_version_use(table) + audit_packs(table) +
         audit_tallies(table);
}

}  // namespace dfs::sim
