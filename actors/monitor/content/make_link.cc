#include "actors/monitor/content/file_target.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/tree/given.h"

namespace dfs {

Result<MakeLinkReply> make_link(VersionedRows& rows, const MakeLink& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.path));
  auto place = find_place(rows, request.path, who);
  if (!place) return place.error();
  if (place->entry) {
    return error_at(Code::exists, "something with that name exists already", request.path);
  }
  DFS_CHECK(check_may_add(rows, place->parent, who, request.path));
  InodeRow inode;
  inode.type = FileType::link;
  auto ino = add_inode(rows, *place, 0777, inode);
  if (!ino) return ino.error();
  // Nobody asks a link for its rights: those to what it leads to decide.
  inode.mode = 0777;
  inode.acl.clear();
  inode.size = request.target.size();
  inode.content.bytes = request.target;
  inode.touch(rows.stamp_ms());
  inode.version = 1;
  const uint32_t left_out = give(rows, request.given, 0777, true, inode);
  rows.insert(keys::inode(*ino), std::move(inode));
  rows.note("link-made",
            {{"path", request.path}, {"ino", std::to_string(*ino)}, {"target", request.target}});
  return MakeLinkReply{*ino, rows.receipt(), left_out};
}

}  // namespace dfs
