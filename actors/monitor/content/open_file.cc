#include "actors/monitor/content/absent_objects.h"
#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/tree/tree.h"

namespace dfs {

Result<OpenFileReply> open_file(Rows& rows, const ClusterView& cluster, const OpenFile& request,
                                const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  auto found = find(rows, request.path, who);
  if (!found) return found.error();
  DFS_CHECK(check_regular(found->inode.type, request.path));
  DFS_CHECK(check_rights(who, found->inode, kMayRead, request.path));
  DFS_CHECK(check_content_kept(found->inode, request.path));
  if (!request.locates) DFS_CHECK(check_no_customer_key(found->inode, request.path));
  OpenFileReply reply;
  DFS_VALUE(reply.info, full_info_of(rows, found->ino, found->inode));
  if (reply.info.object == 0) {
    reply.content = std::move(found->inode.content);
    return reply;
  }
  DFS_VALUE(NumberedObject object, follow_forwarder(rows, reply.info.object));
  AbsentObjects absent;
  absent.note(object.id, object.row);
  DFS_CHECK(absent.check());
  reply.info.object = object.id;
  reply.info.block_bytes = object.row.block_bytes;
  reply.layout = object.row.layout(object.id);
  reply.seal = std::move(object.row.seal);
  reply.seal.crc32c = object.row.crc32c;
  for (const GroupId group : reply.layout.named_groups()) {
    reply.routes.push_back(cluster.route(group));
  }
  return reply;
}

}  // namespace dfs
