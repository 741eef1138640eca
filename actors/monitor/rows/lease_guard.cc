#include "actors/monitor/rows/lease_guard.h"

#include <algorithm>

#include "messages/doors/rights.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr uint32_t kRecallTakesMs = 3;

// As much of an inode as says where it is, and what it means for the trees below it.
struct InodePlace {
  uint64_t links = 1;
  Ino parent = 0;
  uint32_t mode = 0;
  uint32_t uid = 0;
  uint32_t gid = 0;
  std::vector<AclEntry> acl;
  std::string pool;
  DFS_FIELDS(links, parent, mode, uid, gid, acl, pool)
};

// Nothing if the inode has no name.
Result<std::optional<InodePlace>> place_in(const std::optional<std::string>& row) {
  if (!row) return std::optional<InodePlace>();
  DFS_VALUE(InodePlace place, decode<InodePlace>(*row));
  return place.links == 0 ? std::nullopt : std::optional(std::move(place));
}

bool has_number(std::string_view key) {
  return key.size() >= 1 + sizeof(Ino);
}

}  // namespace

Error lease_in_the_way() {
  return {Code::busy,
          "a mount has a lease there, and returns it within 5 s; dfsctl explain names the mount",
          {{"reason", reason::kLease}},
          kRecallTakesMs};
}

LeaseGuard* LeaseGuard::of(Rows& rows) {
  return dynamic_cast<LeaseGuard*>(&rows.table());
}

void LeaseGuard::note_whole_tree(Rows& rows, Ino directory) {
  LeaseGuard* const guard = of(rows);
  if (guard == nullptr) return;
  for (const auto& leases : {guard->leases_.on(directory), guard->leases_.below(directory)}) {
    for (const TreeLease* lease : leases) {
      if (lease->kind == LeaseKind::write) guard->meet(*lease, {.top = directory});
    }
  }
}

void LeaseGuard::note_new_rules(Rows& rows, const std::string& path) {
  LeaseGuard* const guard = of(rows);
  if (guard == nullptr) return;
  for (const auto& [key, lease] : guard->leases_.all()) {
    if (lease.kind == LeaseKind::write && is_within(path, path_of_way(lease.way))) {
      guard->meet(lease, {.changes = true, .moves_way = true});
    }
  }
}

Result<std::optional<std::string>> LeaseGuard::get(std::string_view key) {
  note_read(key);
  return table_.get(key);
}

Result<Table::Values> LeaseGuard::get_many(const std::vector<std::string>& keys) {
  for (const std::string& key : keys) note_read(key);
  return table_.get_many(keys);
}

// `from` counts too: the holder may have queued the first entry of an empty directory.
Result<void> LeaseGuard::scan(std::string_view from, std::string_view until, const Visit& visit) {
  note_read(from);
  return table_.scan(from, until, [&](std::string_view key, std::string_view value) {
    note_read(key);
    return visit(key, value);
  });
}

bool LeaseGuard::is_own(const TreeLease& lease) const {
  return lease.mount == holder_.mount && lease.epoch <= holder_.epoch;
}

void LeaseGuard::meet(const TreeLease& lease, Meeting how) {
  Meeting& met = met_[{lease.mount, lease.ino}];
  met.changes = met.changes || how.changes;
  met.moves_way = met.moves_way || how.moves_way;
  if (how.top != 0) met.top = how.top;
}

void LeaseGuard::note_read(std::string_view key) {
  if (only_changes_ || !has_number(key)) return;
  const bool of_locks = key[0] == keys::kFileLocks;
  if (!of_locks && key[0] != keys::kInode && key[0] != keys::kEntry) return;
  for (const TreeLease* lease : leases_.on(read_u64(key, 1))) {
    if (lease->kind == (of_locks ? LeaseKind::locks : LeaseKind::write)) {
      meet(*lease, {.changes = of_locks});
    }
  }
}

// A change of extended attributes changes the inode too.
Result<void> LeaseGuard::note_changes(const Batch& batch) {
  const auto is_own_lease = [this](const auto& each) { return is_own(each.second); };
  const bool alone = std::ranges::all_of(leases_.all(), is_own_lease);
  for (const auto& [key, value] : batch.changes()) {
    if (key[0] == keys::kQuota && value) DFS_CHECK(note_quota(key, *value));
    if (!has_number(key) || (key[0] != keys::kEntry && key[0] != keys::kInode)) continue;
    const Ino ino = read_u64(key, 1);
    if (key[0] == keys::kEntry) {
      DFS_CHECK(note_entry(key));
      if (!alone) DFS_CHECK(note_change_in(ino));
    } else if (!alone || !leases_.below(ino).empty()) {
      DFS_CHECK(note_inode(ino, value));
    }
  }
  return {};
}

Result<void> LeaseGuard::note_inode(Ino ino, const std::optional<std::string>& row_after) {
  DFS_VALUE(const auto row_before, table_.get(keys::inode(ino)));
  DFS_VALUE(auto before, place_in(row_before));
  DFS_VALUE(auto after, place_in(row_after));
  if (before) DFS_CHECK(note_change_in(ino));
  if (after) DFS_CHECK(note_change_in(after->parent));
  if (!before || !after) return {};
  before->links = after->links;
  if (!same(*before, *after)) note_new_way(leases_.below(ino), ino);
  return {};
}

Result<void> LeaseGuard::note_entry(const std::string& key) {
  if (leases_.below(read_u64(key, 1)).empty()) return {};
  DFS_VALUE(const auto row, table_.get(key));
  if (!row) return {};
  DFS_VALUE(const EntryRow entry, decode<EntryRow>(*row));
  if (entry.type != FileType::directory) return {};
  note_new_way(leases_.on(entry.ino), entry.ino);
  note_new_way(leases_.below(entry.ino), entry.ino);
  return {};
}

// The holders then send their queues, and the command gets the room that is left.
Result<void> LeaseGuard::note_quota(const std::string& key, const std::string& row_after) {
  DFS_VALUE(const QuotaRow after, decode<QuotaRow>(row_after));
  if (leases_.leaves_room(key, after, 0, 0)) return {};
  DFS_VALUE(const auto before, Rows(table_).get<QuotaRow>(key));
  if (!before || (after.bytes <= before->bytes && after.files <= before->files)) return {};
  const TreeLeases::Found holders = leases_.with_room_in(key);
  const auto is_own_lease = [this](const TreeLease* lease) { return is_own(*lease); };
  if (uses_own_room_ && std::ranges::any_of(holders, is_own_lease)) return {};
  for (const TreeLease* lease : holders) meet(*lease, {.moves_way = true});
  return {};
}

// Climbs from the inode to the root. A directory that the command makes ends the climb: its own
// row leads further.
Result<void> LeaseGuard::note_change_in(Ino ino) {
  while (ino != 0 && climbed_.insert(ino).second) {
    if (only_changes_) {
      DFS_VALUE(const auto removed, table_.get(keys::orphan(ino)));
      if (removed) break;
    }
    for (const TreeLease* lease : leases_.on(ino)) {
      if (lease->kind != LeaseKind::locks) meet(*lease, {.changes = true});
    }
    if (ino == kRootIno) break;
    DFS_VALUE(const auto row, table_.get(keys::inode(ino)));
    DFS_VALUE(const auto place, place_in(row));
    ino = place ? place->parent : 0;
  }
  return {};
}

void LeaseGuard::note_new_way(const TreeLeases::Found& leases, Ino top) {
  for (const TreeLease* lease : leases) meet(*lease, {true, true, top});
}

std::vector<LeaseConflict> LeaseGuard::conflicts() const {
  std::vector<LeaseConflict> found;
  if (spares_all_) return found;
  for (const auto& [key, met] : met_) {
    const TreeLease& lease = *leases_.find(key.first, key.second);
    if (is_own(lease) && !met.moves_way) continue;
    found.push_back(
        {lease.mount, lease.ino, !met.changes, is_own(lease), met.top != 0 ? met.top : lease.ino});
  }
  return found;
}

}  // namespace dfs
