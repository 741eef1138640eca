#include "actors/monitor/mounts/lease_changes.h"

#include <algorithm>

#include "actors/monitor/mounts/allowances.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/quota_paths.h"
#include "actors/monitor/tree/quotas.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr int64_t kAskAgainMs = 5000;

bool is_failure_of_table(const Error& error) {
  return error.code == Code::corrupt || error.code == Code::io_error;
}

Result<void> check_may_hold(VersionedRows& rows, MountId mount, Ino ino) {
  const TreeLeases* const leases = rows.leases();
  if (leases == nullptr || rows.level() < kLeasesLevel) {
    return no_lease("some heads run an earlier version", kAskAgainMs);
  }
  DFS_VALUE(const MountRow session, session_of(rows, mount, rows.requester()));
  if (rows.time_ms() < session.barred_until_ms) {
    return no_lease("this mount did not return a lease in time",
                    session.barred_until_ms - rows.time_ms());
  }
  const bool is_full =
      leases->size() >= kClusterLeasesMax || leases->of_mount(mount).size() >= kMountLeasesMax;
  if (!is_full || leases->find(mount, ino) != nullptr) return {};
  return no_lease("there are too many leases", kAskAgainMs);
}

Result<bool> has_quota_below(Rows& rows, const std::string& path) {
  DFS_VALUE(const bool any, any_quota(rows));
  if (!any) return false;
  DFS_VALUE(const auto found, find_quotas(rows, {.path = path, .strictly = true, .limit = 1}));
  return !found.empty();
}

// The holder of a write lease must foresee each refusal. It knows nothing of the rules for homes,
// of further quotas, or of the versions that a bucket keeps.
Result<void> check_predictable(Rows& rows, const Requester& who, const std::string& path) {
  const std::string buckets = path == "/" ? bucket_key("") : bucket_key(path);
  DFS_VALUE(const auto versioned, rows.first_keys(buckets, 2));
  const bool has_bucket = !versioned.empty() && versioned.back() != buckets;
  const bool has_homes = !who.admin && (path == "/" || path == "/home");
  DFS_VALUE(const bool has_quota, has_quota_below(rows, path));
  if (!has_bucket && !has_homes && !has_quota) return {};
  return no_lease("homes, quotas or buckets with versions are below it", 12 * kAskAgainMs);
}

// With them, a mount for all users checks the claims of its callers in memory.
Result<std::vector<WayRights>> rights_on_way(VersionedRows& rows,
                                             const std::vector<CachedName>& way) {
  std::vector<WayRights> all;
  const Requester& who = rows.requester();
  if (rows.level() < kServersLevel || !who.admin) return all;
  for (auto step = way.begin(); step != way.end(); ++step) {
    if (!is_within(path_of_way({way.begin(), step}), who.below)) continue;
    DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(step->directory)));
    all.push_back({step->directory, inode.mode, inode.uid, inode.gid, std::move(inode.acl)});
  }
  return all;
}

// With `owner`, a write lease must get an allowance.
Result<LeaseGrant> grant(VersionedRows& rows, const LeaseHolder& holder, LeaseKind kind, Ino ino,
                         std::vector<CachedName> way, const uint32_t* owner) {
  DFS_CHECK(check_may_hold(rows, holder.mount, ino));
  if (way.size() > kLeaseDepthMax || path_of_way(way).size() > kLeasePathBytesMax) {
    return no_lease("the path of the directory is too long", 12 * kAskAgainMs);
  }
  if (rows.leases()->excludes(holder.mount, kind, ino, way)) {
    return no_lease("another mount has a lease there", kAskAgainMs);
  }
  LeaseRow row{kind, rows.index(), rows.index(), holder.epoch, std::move(way)};
  if (const TreeLease* const held = rows.leases()->find(holder.mount, ino)) {
    if (held->epoch != holder.epoch) return no_lease("the mount returns it just now", 100);
    row.since = held->since;
    row.kind = std::max(kind, held->kind);
    row.owners = held->owners;
    row.quotas = held->quotas;
  }
  LeaseGrant granted{{ino, row.kind, row.since, row.stamp}, row.way};
  if (owner != nullptr && kind == LeaseKind::write && rows.level() >= kServersLevel) {
    DFS_VALUE(granted.allowance.emplace_back(), allow_queue(rows, holder.mount, ino, *owner, row));
  }
  DFS_VALUE(granted.rights, rights_on_way(rows, row.way));
  rows.put(lease_key(holder.mount, ino), std::move(row));
  return granted;
}

// The new directory does not know its name yet.
Result<LeaseGrant> grant_new(VersionedRows& rows, const MakeInode& request, Ino directory) {
  DFS_VALUE(const InodeRow inode, rows.require<InodeRow>(keys::inode(directory)));
  DFS_VALUE(std::vector<CachedName> way, way_to(rows, inode.parent));
  way.push_back({inode.parent, request.at.path.substr(request.at.path.rfind('/') + 1), directory});
  if (request.lease > LeaseKind::write) return no_lease("it asks for no known kind", kAskAgainMs);
  if (request.lease == LeaseKind::write && path_of_way(way) == "/home") {
    return no_lease("homes are below it", kAskAgainMs);
  }
  Result<LeaseGrant> granted =
      grant(rows, request.as.holder, request.lease, directory, way, &rows.requester().uid);
  if (granted.code() != Code::conflict || rows.level() < kServersLevel) return granted;
  return grant(rows, request.as.holder, LeaseKind::read, directory, std::move(way), nullptr);
}

}  // namespace

Error no_lease(const std::string& why, int64_t again_ms) {
  return {Code::conflict,
          "the mount gets no lease now: " + why,
          {{"reason", reason::kLease}},
          static_cast<uint32_t>(std::clamp<int64_t>(again_ms, 1, kBarredMs))};
}

Result<std::vector<LeaseGrant>> lease_new_directory(VersionedRows& rows, const MakeInode& request,
                                                    Ino directory) {
  if (rows.level() < kLeasesLevel || rows.has_steps()) return std::vector<LeaseGrant>();
  Result<LeaseGrant> granted = grant_new(rows, request, directory);
  if (granted) return std::vector{std::move(*granted)};
  if (is_failure_of_table(granted.error())) return granted.error();
  return std::vector<LeaseGrant>();
}

Result<Lease> lease_locks(VersionedRows& rows, MountId mount, Ino file) {
  const Result<void> possible = check_may_hold(rows, mount, file);
  if (!possible && is_failure_of_table(possible.error())) return possible.error();
  if (!possible || !rows.leases()->on(file).empty()) return Lease();
  rows.put(lease_key(mount, file), LeaseRow{LeaseKind::locks, rows.index(), rows.index()});
  return Lease{file, LeaseKind::locks, rows.index(), rows.index()};
}

Result<LeaseGranted> take_lease(VersionedRows& rows, const TakeLease& request) {
  if (LeaseGuard* const guard = LeaseGuard::of(rows)) guard->spare_all();
  DFS_CHECK(act_for(rows, request.as));
  Requester who = rows.requester();
  who.open_ino = 0;
  DFS_VALUE(const Located directory, locate(rows, At{request.ino}, who));
  if (directory.inode.type != FileType::directory) {
    return error_at(Code::not_directory, "only a directory gets a lease", directory.path);
  }
  const bool writes = request.kind == LeaseKind::write;
  DFS_CHECK(
      check_rights(who, directory.inode, kMayRead | (writes ? kMayWrite : 0), directory.path));
  if (writes && who.read_only) DFS_CHECK(check_changes(who, directory.path));
  if (writes) DFS_CHECK(check_predictable(rows, who, directory.path));
  DFS_VALUE(std::vector<CachedName> way, way_to(rows, request.ino));
  const uint32_t* const owner = request.queues ? &request.owner : nullptr;
  DFS_VALUE(LeaseGrant granted,
            grant(rows, request.as.holder, request.kind, request.ino, std::move(way), owner));
  return LeaseGranted{std::move(granted)};
}

Result<MountChanged> return_leases(VersionedRows& rows, const ReturnLeases& request) {
  if (LeaseGuard* const guard = LeaseGuard::of(rows)) guard->spare_all();
  DFS_CHECK(session_of(rows, request.mount, rows.requester()));
  for (const ReturnedLease& returned : request.leases) {
    const std::string key = lease_key(request.mount, returned.lease.ino);
    DFS_VALUE(auto row, rows.get<LeaseRow>(key));
    const bool is_held = row && row->stamp == returned.lease.stamp;
    const LeaseKind kind = is_held ? row->kind : returned.lease.kind;
    if (kind == LeaseKind::locks) {
      DFS_CHECK(take_returned_locks(rows, request.mount, returned, is_held));
    }
    if (!is_held) continue;
    if (returned.keeps_read && kind != LeaseKind::locks) {
      row->kind = LeaseKind::read;
      row->stamp = rows.index();
      row->owners.clear();
      row->quotas.clear();
      rows.put(key, std::move(*row));
    } else {
      rows.erase<LeaseRow>(key);
    }
  }
  return MountChanged{rows.receipt()};
}

Result<Done> break_leases(VersionedRows& rows, const BreakLeases& request) {
  DFS_VALUE(auto session, rows.get<MountRow>(mount_key(request.mount)));
  if (!session) return Done{};
  size_t broken = 0;
  for (const Lease& lease : request.leases) {
    const std::string key = lease_key(request.mount, lease.ino);
    DFS_VALUE(const auto row, rows.get<LeaseRow>(key));
    if (!row || row->stamp != lease.stamp) continue;
    rows.erase<LeaseRow>(key);
    ++broken;
    if (row->kind != LeaseKind::locks) continue;
    // A session that holds too many files ends, rather than loses one lock without its knowledge.
    const Result<void> locked = lock_whole_file(rows, request.mount, lease.ino);
    if (locked.code() == Code::too_large) return expire_mount(rows, {request.mount});
    DFS_CHECK(locked);
  }
  if (broken == 0) return Done{};
  DFS_VALUE(MountRow row, rows.require<MountRow>(mount_key(request.mount)));
  row.barred_until_ms = rows.time_ms() + kBarredMs;
  rows.put(mount_key(request.mount), row);
  rows.note("leases-broken", {{"mount", std::to_string(request.mount)},
                              {"host", row.host},
                              {"leases", std::to_string(broken)}});
  return Done{};
}

Result<void> end_leases(VersionedRows& rows, MountId mount) {
  DFS_VALUE(const auto held, rows.first_keys(keys::with_u64(keys::kLease, mount), kMountLeasesMax));
  for (const std::string& key : held) rows.erase<LeaseRow>(key);
  return {};
}

}  // namespace dfs
