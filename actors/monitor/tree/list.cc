#include "actors/monitor/rows/read_ahead.h"
#include "actors/monitor/tree/inode_rules.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

// False: who lists sees names and types alone.
Result<bool> check_readable(Rows& rows, Ino directory, const Requester& who,
                            const std::string& path) {
  if (who.admin) return true;
  auto inode = rows.require<InodeRow>(keys::inode(directory));
  if (!inode) return inode.error();
  DFS_CHECK(check_rights(who, *inode, kMayRead, path));
  return may(who, *inode, kMaySearch);
}

}  // namespace

Result<ListReply> list(Rows& rows, const List& request, const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  auto directory = find_place(rows, request.path, who);
  if (!directory) return directory.error();
  if (!directory->entry) return no_such_path(request.path);
  DFS_CHECK(check_no_link(directory->entry->type, request.path));
  if (!directory->is_directory()) {
    return error_at(Code::not_directory, "not a directory", request.path);
  }
  return list_entries(rows, directory->entry->ino, request, who);
}

Result<ListReply> list_entries(Rows& rows, Ino directory, const List& request,
                               const Requester& who) {
  const auto whole = check_readable(rows, directory, who, request.path);
  if (!whole) return whole.error();
  const std::string prefix = keys::entries(directory);
  // The first key behind `after` is `after` with a NUL, which no name contains.
  std::string from = prefix + request.after;
  if (!request.after.empty()) from.push_back('\0');

  ListReply reply;
  reply.entries.reserve(request.limit);
  std::vector<Ino> inos;
  std::optional<Error> failed;
  DFS_CHECK(rows.scan(from, after_prefix(prefix), [&](auto key, auto value) {
    if (inos.size() == request.limit) {
      reply.more = true;
      return false;
    }
    auto entry = decode<EntryRow>(value);
    if (!entry) {
      failed = entry.error();
      return false;
    }
    reply.entries.push_back({std::string(key.substr(prefix.size())), {}});
    reply.entries.back().info.ino = entry->ino;
    reply.entries.back().info.type = entry->type;
    inos.push_back(entry->ino);
    return true;
  }));
  if (failed) return *failed;
  if (request.names_only || !*whole) return reply;
  const auto any_xattrs = any_has_xattrs(rows);
  if (!any_xattrs) return any_xattrs.error();
  DFS_CHECK(read_inodes_ahead(rows, inos));
  size_t targets = 0;
  for (size_t i = 0; i < inos.size(); ++i) {
    auto inode = rows.require<InodeRow>(keys::inode(inos[i]));
    if (!inode) return inode.error();
    reply.entries[i].info = info_of(inos[i], *inode);
    reply.entries[i].info.has_rules = has_unknown_rules(*inode);
    if (*any_xattrs) {
      const auto xattrs = has_xattrs(rows, inos[i]);
      if (!xattrs) return xattrs.error();
      reply.entries[i].info.has_xattrs = *xattrs;
    }
    targets += reply.entries[i].info.target.size();
    if (targets <= kTargetsBytesMax) continue;
    reply.entries.resize(i);
    reply.more = true;
    break;
  }
  return reply;
}

}  // namespace dfs
