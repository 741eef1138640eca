
#include "actors/monitor/tree/inode_rules.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

Result<StatReply> stat_of(Rows& rows, Found found, const Requester& who) {
  DFS_VALUE(auto row, rows.get<XattrRow>(keys::xattrs(found.ino)));
  StatReply reply{info_of(found.ino, found.inode),
                  {},
                  std::move(found.inode.acl),
                  std::move(found.inode.default_acl),
                  found.inode.retention_ms};
  reply.info.has_rules = has_unknown_rules(found.inode);
  if (!row) return reply;
  reply.info.has_xattrs = !row->xattrs.empty();
  hide_xattrs(who, row->xattrs);
  for (Xattr& xattr : row->xattrs) reply.xattrs.push_back(std::move(xattr.name));
  return reply;
}

Result<StatReply> stat(Rows& rows, const Stat& request, const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  DFS_VALUE(Found found, find(rows, request.path, who));
  return stat_of(rows, std::move(found), who);
}

}  // namespace dfs
