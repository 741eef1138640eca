
#include "actors/monitor/tallies/savings.h"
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
  FileMeasure measure;
  if (request.measures) {
    DFS_VALUE(measure, measure_file(rows, found.inode.slices));
    if (!may(who, found.inode, kMayRead)) measure.saved_bytes = 0;  // it tells of the content
  }
  DFS_VALUE(StatReply reply, stat_of(rows, std::move(found), who));
  if (measure.blocks != 0) reply.info.block_bytes = measure.block_bytes;
  reply.blocks = measure.blocks;
  reply.saved_bytes = measure.saved_bytes;
  return reply;
}

}  // namespace dfs
