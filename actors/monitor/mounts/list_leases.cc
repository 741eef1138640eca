#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"

namespace dfs {

namespace {

constexpr size_t kLeasesPage = 32;  // each has two long paths

// Empty if the user cannot reach the file.
Result<std::string> path_of_lease(Rows& rows, const TreeLease& lease, const Requester& who) {
  if (lease.kind != LeaseKind::locks) return path_of_way(lease.way);
  Result<Located> file = locate(rows, At{lease.ino}, who);
  if (file.code() == Code::corrupt || file.code() == Code::io_error) return file.error();
  return file && file->inode.links > 0 ? std::move(file->path) : std::string();
}

}  // namespace

Result<LeaseList> list_leases(Rows& rows, const TreeLeases& leases, const ListLeases& request,
                              const Requester& who) {
  LeaseList list;
  std::pair<MountId, MountRow> session;
  const auto& all = leases.all();
  for (auto at = all.upper_bound({request.after_mount, request.after_ino}); at != all.end(); ++at) {
    const TreeLease& lease = at->second;
    if (session.first != lease.mount) {
      DFS_VALUE(session.second, rows.require<MountRow>(mount_key(lease.mount)));
      session.first = lease.mount;
    }
    const MountRow& row = session.second;
    if ((!who.admin && row.user != who.user) || !is_within(row.path, who.below)) continue;
    DFS_VALUE(std::string path, path_of_lease(rows, lease, who));
    const bool overlaps =
        is_within(path, request.path) || (!path.empty() && is_within(request.path, path));
    if (!overlaps) continue;
    list.more = list.leases.size() == kLeasesPage;
    if (list.more) break;
    list.leases.push_back({lease.mount, lease.ino, name_of(lease.kind), std::move(path), row.host,
                           row.user, row.directory});
  }
  return list;
}

}  // namespace dfs
