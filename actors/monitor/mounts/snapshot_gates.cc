#include "actors/monitor/mounts/snapshot_gates.h"

#include <algorithm>

#include "actors/monitor/tree/tree.h"
#include "messages/doors/past.h"

namespace dfs {

Result<bool> are_snapshots_off(Rows& now, const std::string& path, std::vector<Ino> former) {
  std::vector<Ino> all = std::move(former);
  const Result<Place> place = find_place(now, path, superuser(), &all);
  if (place.code() == Code::corrupt || place.code() == Code::io_error) return place.error();
  if (place && place->entry) all.push_back(place->entry->ino);
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  for (const Ino directory : all) {
    DFS_VALUE(const auto row, now.get<XattrRow>(keys::xattrs(directory)));
    if (row && std::ranges::contains(row->xattrs, kNoSnapshotsXattr, &Xattr::name)) return true;
  }
  return false;
}

bool all_may_search(const InodeRow& directory) {
  const auto searches = [](const AclEntry& entry) { return (entry.rights & kMaySearch) != 0; };
  return (directory.mode & 0111) == 0111 && std::ranges::all_of(directory.acl, searches);
}

bool have_same_rights(const InodeRow& one, const InodeRow& other) {
  return one.mode == other.mode && one.uid == other.uid && one.gid == other.gid &&
         one.acl == other.acl;
}

void narrow_to_passers(InodeInfo& top, const InodeRow& above) {
  const bool owner_passes =
      top.uid == kAdminUid || (top.uid == above.uid && (above.mode & 0100) != 0);
  const bool group_passes =
      top.gid == above.gid && (above.mode & 0110) == 0110 && above.acl.empty() && !top.has_acl;
  top.mode &= 07000U | (owner_passes ? 0700U : 0U) | (group_passes ? 070U : 0U);
  top.has_acl = false;
}

}  // namespace dfs
