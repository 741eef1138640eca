// Questions about names and attributes that begin at an inode (messages/doors/inodes.h).
#include <algorithm>

#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/quotas.h"

namespace dfs {

namespace {

constexpr uint64_t kFreeInodes = uint64_t{1} << 32;  // without a quota there is no fixed limit
constexpr uint64_t kBytesPerName = 256;              // about what an empty file takes in the table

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
  DFS_VALUE(OpenPermit permit, make_permit(rows, who, request.mount, found.ino, request.rights));
  const Ino parent = found.inode.parent;
  DFS_VALUE(StatReply reply, stat_of(rows, std::move(found), who));
  reply.parent = parent;
  reply.permit = std::move(permit);
  return reply;
}

Result<ListReply> read_directory(Rows& rows, const ReadDirectory& request, const Requester& who) {
  DFS_VALUE(std::string path, path_of(rows, At{request.ino}, who));
  List page{std::move(path), request.after, request.limit};
  Result<ListReply> reply = list(rows, page, who);
  if (reply.code() != Code::denied || !who.has_open(request.ino, kMayRead)) return reply;
  // An open directory stays readable. Attributes need the present right to search it.
  page.names_only = true;
  return list(rows, page, with_all_rights(who));
}

Result<XattrList> read_xattrs(Rows& rows, const ReadXattrs& request, const Requester& who) {
  DFS_VALUE(const Located found, locate(rows, At{request.ino}, who));
  return readable_xattrs(rows, found, who);
}

Result<XattrList> readable_xattrs(Rows& rows, const Found& found, const Requester& who) {
  DFS_VALUE(const auto row, rows.get<XattrRow>(keys::xattrs(found.ino)));
  XattrList list{row.value_or(XattrRow()).xattrs};
  hide_xattrs(who, list.xattrs);
  if (may(who, found.inode, kMayRead)) return list;
  std::erase_if(list.xattrs, [](const Xattr& xattr) { return !is_privileged_xattr(xattr.name); });
  return list;
}

Result<RoomReply> get_room(Rows& rows, const GetRoom& request, const Requester& who,
                           const RawRoom& raw_room, const HeadList& heads) {
  DFS_VALUE(const Located found, locate(rows, At{request.ino}, who));
  DFS_VALUE(std::string name, pool_of_file(rows, found));
  if (!found.inode.pool.empty()) name = found.inode.pool;
  DFS_VALUE(const auto pool, rows.get<PoolRow>(keys::pool(name.empty() ? kDefaultPool : name)));
  DFS_VALUE(const TreeRow tree, rows.require<TreeRow>(keys::tree()));
  const RoomReply raw = raw_room(pool.value_or(PoolRow()).disk_class);
  const Redundancy redundancy = pool.value_or(PoolRow()).redundancy();
  RoomReply room{redundancy.content_in(raw.bytes), redundancy.content_in(raw.bytes_free),
                 tree.files + tree.directories + kFreeInodes, kFreeInodes};
  if (heads.table_bytes != 0) {
    DFS_VALUE(const auto content, rows.get<ContentRow>(keys::content()));
    const uint64_t on_nodes = content.value_or(ContentRow()).live_bytes;
    const uint64_t free = room_by_heads(heads.table_bytes, heads.room_bytes, on_nodes);
    if (free < room.bytes_free) {
      room.bytes = on_nodes + heads.table_bytes + free;
      room.bytes_free = free;
    }
    room.files_free = std::min(kFreeInodes, heads.room_bytes / kBytesPerName);
    room.files = tree.files + tree.directories + room.files_free;
  }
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
