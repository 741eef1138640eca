#include "actors/monitor/mounts/inode_paths.h"

#include "actors/monitor/mounts/nameless.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/names.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kNamesTried = 256;  // of a file whose first name the user cannot reach

// It names no path, which the user may not know.
Error out_of_reach(Ino ino) {
  return Error{Code::denied,
               "inode " + std::to_string(ino) + " is in a directory that this ticket may not enter",
               {{"reason", reason::kRights}, {"right", "search"}}};
}

Error too_deep() {
  return Error{Code::bad_name, "the path from the root is longer than 16384 bytes"};
}

// The rows of a removed tree stay until they are pruned.
Result<bool> is_removed(Rows& rows, Ino directory) {
  if (directory == kRootIno || dynamic_cast<PastRows*>(&rows) != nullptr) return false;
  DFS_VALUE(const auto orphan, rows.get<OrphanRow>(keys::orphan(directory)));
  return orphan.has_value();
}

Result<std::string> climb(Rows& rows, Ino ino, Ino parent, std::string name, const Requester& who) {
  std::string path;
  while (true) {
    DFS_VALUE(auto directory, rows.get<InodeRow>(keys::inode(parent)));
    DFS_VALUE(const bool removed, is_removed(rows, parent));
    if (!directory || removed || name.empty()) return stale_inode(ino);
    if (!may(who, *directory, kMaySearch)) return out_of_reach(ino);
    path.insert(0, "/" + name);
    if (path.size() > kDeepPathBytesMax) return too_deep();
    if (parent == kRootIno) break;
    parent = directory->parent;
    name = std::move(directory->name);
  }
  if (!is_within(path, who.below)) return out_of_reach(ino);
  return path;
}

Result<std::string> path_of_inode(Rows& rows, Ino ino, const InodeRow& inode,
                                  const Requester& who) {
  if (inode.links == 0) {
    DFS_VALUE(NamelessRow row, rows.require<NamelessRow>(nameless_key(ino)));
    if (!row.is_kept_for(who)) return stale_inode(ino);
    return std::move(row.path);
  }
  if (inode.type == FileType::directory) {
    DFS_VALUE(const bool removed, is_removed(rows, ino));
    if (removed) return stale_inode(ino);
  }
  Result<std::string> path = climb(rows, ino, inode.parent, inode.name, who);
  if (path || !has_several_names(inode)) return path;
  DFS_VALUE(const std::vector<Place> names, other_names(rows, ino, kNamesTried));
  for (const Place& place : names) {
    if (auto other = climb(rows, ino, place.parent, place.name, who)) return other;
  }
  return path;
}

Result<Located> locate_inode(Rows& rows, Ino ino, const Requester& who) {
  DFS_VALUE(auto inode, rows.get<InodeRow>(keys::inode(ino)));
  if (!inode) return stale_inode(ino);
  DFS_VALUE(std::string path, who.has_open(ino)
                                  ? path_of_inode(rows, ino, *inode, with_all_rights(who))
                                  : path_of_inode(rows, ino, *inode, who));
  return Located{{ino, std::move(*inode)}, std::move(path)};
}

}  // namespace

Error stale_inode(Ino ino) {
  return Error{Code::not_found,
               "inode " + std::to_string(ino) + " was removed",
               {{"reason", reason::kStale}}};
}

Result<std::string> path_of(Rows& rows, const At& at, const Requester& who) {
  if (at.in == kRootIno) return at.path;
  DFS_VALUE(Located start, locate_inode(rows, at.in, who));
  if (start.inode.links == 0) return no_such_path(start.path);
  if (at.path != "/") start.path += at.path;
  if (start.path.size() > kDeepPathBytesMax) return too_deep();
  return std::move(start.path);
}

Result<Located> locate(Rows& rows, const At& at, const Requester& who) {
  if (at.in != kRootIno && at.path == "/") return locate_inode(rows, at.in, who);
  DFS_VALUE(std::string path, path_of(rows, at, who));
  DFS_CHECK(check_within(who, path));
  DFS_VALUE(Found found, find(rows, path, who));
  return Located{std::move(found), std::move(path)};
}

Result<Located> locate_content(Rows& rows, const At& at, const Requester& who, uint32_t rights) {
  DFS_VALUE(Located file, locate(rows, at, who));
  DFS_CHECK(check_regular(file.inode.type, file.path));
  const bool writes = (rights & kMayWrite) != 0;
  if (who.has_open(file.ino, rights) && !(writes && who.read_only)) return file;
  if (writes) DFS_CHECK(check_changes(who, file.path));
  // A request by path has no open file behind it.
  const bool open_by_owner = at.in == file.ino && owns(who, file.inode);
  if (!open_by_owner) DFS_CHECK(check_rights(who, file.inode, rights, file.path));
  return file;
}

Result<std::string> pool_of_file(Rows& rows, const Located& file) {
  if (file.inode.links > 0) return pool_for(rows, file.path);
  DFS_VALUE(NamelessRow row, rows.require<NamelessRow>(nameless_key(file.ino)));
  return std::move(row.pool);
}

}  // namespace dfs
