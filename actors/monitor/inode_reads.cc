// Questions about names and attributes that begin at an inode (messages/inodes.h).
#include <algorithm>

#include "actors/monitor/inode_paths.h"
#include "actors/monitor/quotas.h"
#include "actors/monitor/reads.h"

namespace dfs {

namespace {

constexpr uint64_t kFreeInodes = uint64_t{1} << 32;  // without a quota there is no fixed limit

void apply_limit(uint64_t limit, int64_t used, uint64_t& total, uint64_t& free) {
  const uint64_t left = limit - std::min<uint64_t>(limit, std::max<int64_t>(used, 0));
  if (limit == 0 || left >= free) return;
  total = limit;
  free = left;
}

}  // namespace

Result<StatReply> look_up(Rows& rows, const LookUp& request, const Requester& who) {
  DFS_VALUE(Located found, locate(rows, request.at, who));
  DFS_CHECK(check_rights(who, found.inode, request.rights, found.path));
  return stat_of(rows, std::move(found), who);
}

Result<ListReply> read_directory(Rows& rows, const ReadDirectory& request, const Requester& who) {
  DFS_VALUE(std::string path, path_of(rows, At{request.ino}, who));
  return list(rows, List{std::move(path), request.after, request.limit}, who);
}

Result<XattrList> read_xattrs(Rows& rows, const ReadXattrs& request, const Requester& who) {
  DFS_VALUE(const Located found, locate(rows, At{request.ino}, who));
  DFS_VALUE(const auto row, rows.get<XattrRow>(keys::xattrs(found.ino)));
  XattrList list{row.value_or(XattrRow()).xattrs};
  hide_xattrs(who, list.xattrs);
  if (may(who, found.inode, kMayRead)) return list;
  std::erase_if(list.xattrs, [](const Xattr& xattr) { return !is_privileged_xattr(xattr.name); });
  return list;
}

Result<RoomReply> get_room(Rows& rows, const GetRoom& request, const Requester& who,
                           RoomReply raw) {
  DFS_VALUE(const Located found, locate(rows, At{request.ino}, who));
  DFS_VALUE(std::string name, pool_of_file(rows, found));
  if (!found.inode.pool.empty()) name = found.inode.pool;
  DFS_VALUE(const auto pool, rows.get<PoolRow>(keys::pool(name.empty() ? kDefaultPool : name)));
  DFS_VALUE(const TreeRow tree, rows.require<TreeRow>(keys::tree()));
  const uint32_t copies = pool.value_or(PoolRow()).replicas;
  RoomReply room{raw.bytes / copies, raw.bytes_free / copies,
                 tree.files + tree.directories + kFreeInodes, kFreeInodes};
  DFS_VALUE(const std::vector<Ino> directories, quotas_above(rows, found.ino));
  std::vector<std::string> quotas = {keys::quota_of_user(who.uid)};
  for (const Ino each : directories) quotas.push_back(keys::quota_of_directory(each));
  for (const std::string& key : quotas) {
    DFS_VALUE(const auto quota, rows.get<QuotaRow>(key));
    if (!quota) continue;
    apply_limit(quota->bytes_max, quota->bytes, room.bytes, room.bytes_free);
    apply_limit(quota->files_max, quota->files, room.files, room.files_free);
  }
  return room;
}

}  // namespace dfs
