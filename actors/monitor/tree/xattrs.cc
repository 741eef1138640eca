// Extended attributes: setting, removing and reading them.
#include <algorithm>

#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/operations.h"
#include "messages/doors/bucket_rules.h"
#include "messages/doors/buckets.h"

namespace dfs {

namespace {

Error no_such_xattr(const std::string& name, const std::string& path) {
  Error error = error_at(Code::not_found, "there is no extended attribute " + shown(name), path);
  error.cause["xattr"] = name;
  return error;
}

std::vector<Xattr>::iterator place_of(std::vector<Xattr>& xattrs, const std::string& name) {
  return std::lower_bound(
      xattrs.begin(), xattrs.end(), name,
      [](const Xattr& xattr, const std::string& of) { return xattr.name < of; });
}

Result<void> check_limits(const std::vector<Xattr>& xattrs, const std::string& path) {
  size_t bytes = 0;
  for (const Xattr& xattr : xattrs) bytes += xattr.value.bytes.size();
  if (bytes > kXattrBytesMax) {
    return error_at(Code::too_large, "the extended attributes would have more than 64 KiB in all",
                    path);
  }
  if (xattrs.size() > kXattrsMax) {
    return error_at(Code::too_large, "there would be more than 256 extended attributes", path);
  }
  return {};
}

void store_xattrs(VersionedRows& rows, Ino ino, std::vector<Xattr> xattrs) {
  if (xattrs.empty()) return rows.erase<XattrRow>(keys::xattrs(ino));
  rows.put(keys::xattrs(ino), XattrRow{std::move(xattrs), 0, 0});
}

// The ACL of an object lets others read it. So the right to write the file is not enough.
bool is_foreign_acl(VersionedRows& rows, const InodeRow& inode, const std::string& name) {
  return rows.level() >= kBucketRulesLevel && !owns(rows.requester(), inode) &&
         name == std::string(kMetadataPrefix) + kGrantsMetadata;
}

}  // namespace

Result<void> check_may_set_acl(VersionedRows& rows, const InodeRow& inode, const std::string& name,
                               const std::string& path) {
  if (!is_foreign_acl(rows, inode, name)) return {};
  return not_allowed(rows.requester(), inode, "may not set " + name + " of", "owner", path);
}

std::vector<Xattr> without_foreign_acl(VersionedRows& rows, const InodeRow& inode,
                                       std::vector<Xattr> xattrs) {
  std::erase_if(xattrs,
                [&](const Xattr& xattr) { return is_foreign_acl(rows, inode, xattr.name); });
  return xattrs;
}

Result<bool> has_xattrs(Rows& rows, Ino ino) {
  const auto row = rows.get<XattrRow>(keys::xattrs(ino));
  if (!row) return row.error();
  return *row && !(*row)->xattrs.empty();
}

// Of the past it is asked whether there is any former row, not whether that was there then: that
// could mean to read all of them.
Result<bool> any_has_xattrs(Rows& rows) {
  bool any = false;
  std::vector<std::string> prefixes = {std::string(1, keys::kXattrs)};
  if (dynamic_cast<PastRows*>(&rows) != nullptr) {
    prefixes.push_back(std::string(1, keys::kHistory) + keys::kXattrs);
  }
  for (const std::string& prefix : prefixes) {
    DFS_CHECK(rows.table().scan(prefix, after_prefix(prefix), [&](auto, auto) {
      any = true;
      return false;
    }));
  }
  return any;
}

Result<void> check_may_set_xattrs(const Requester& who, const InodeRow& inode,
                                  const std::string& path) {
  const bool shared = inode.type == FileType::directory && (inode.mode & kSticky) != 0;
  if (!shared || owns(who, inode)) return check_rights(who, inode, kMayWrite, path);
  return not_allowed(who, inode, "may not set extended attributes of", "owner", path);
}

void hide_xattrs(const Requester& who, std::vector<Xattr>& xattrs) {
  if (who.admin) return;
  std::erase_if(xattrs, [](const Xattr& xattr) { return xattr.name.starts_with("trusted."); });
}

void replace_xattrs(VersionedRows& rows, Ino ino, std::vector<Xattr> xattrs) {
  if (!rows.requester().admin) {
    std::erase_if(xattrs, [](const Xattr& xattr) { return is_privileged_xattr(xattr.name); });
    const auto row = rows.get<XattrRow>(keys::xattrs(ino));  // rows.broken() tells of a failure
    for (const Xattr& kept : row&&* row ? (*row)->xattrs : std::vector<Xattr>()) {
      if (is_privileged_xattr(kept.name)) xattrs.insert(place_of(xattrs, kept.name), kept);
    }
  }
  store_xattrs(rows, ino, std::move(xattrs));
}

Result<void> drop_capabilities(VersionedRows& rows, Ino ino) {
  if (rows.requester().admin) return {};
  DFS_VALUE(auto row, rows.get<XattrRow>(keys::xattrs(ino)));
  const auto grants = [](const Xattr& xattr) { return xattr.name == kCapabilities; };
  if (row && std::erase_if(row->xattrs, grants) > 0) store_xattrs(rows, ino, row->xattrs);
  return {};
}

Result<void> apply_xattr(VersionedRows& rows, Found found, const std::string& path,
                         const Xattr& xattr, XattrAction action) {
  const Requester& who = rows.requester();
  const bool removes = action == XattrAction::remove;
  // A kernel does this before a write or a chown, in the name of that program.
  const bool disarms = removes && xattr.name == kCapabilities && rows.knows_open_files() &&
                       (owns(who, found.inode) || may_write(who, found));
  if (is_privileged_xattr(xattr.name) && !who.admin && !disarms) {
    return not_allowed(who, found.inode, "may not set " + shown(xattr.name) + " of",
                       "administrator", path);
  }
  if (!is_privileged_xattr(xattr.name)) DFS_CHECK(check_no_link(found.inode.type, path));
  if (!disarms) DFS_CHECK(check_may_set_xattrs(who, found.inode, path));
  DFS_VALUE(const auto row, rows.get<XattrRow>(keys::xattrs(found.ino)));
  std::vector<Xattr> xattrs = row.value_or(XattrRow()).xattrs;
  const auto at = place_of(xattrs, xattr.name);
  if (at == xattrs.end() || at->name != xattr.name) {
    if (removes || action == XattrAction::replace) return no_such_xattr(xattr.name, path);
    xattrs.insert(at, xattr);
  } else if (action == XattrAction::create) {
    return error_at(Code::exists, "there is an extended attribute " + shown(xattr.name), path);
  } else if (removes) {
    xattrs.erase(at);
  } else {
    if (at->value == xattr.value) return {};
    at->value = xattr.value;
  }
  DFS_CHECK(check_limits(xattrs, path));
  store_xattrs(rows, found.ino, std::move(xattrs));
  // As it is, but of this entry: the history of the path tells that something changed.
  rows.put(keys::inode(found.ino), std::move(found.inode));
  rows.note("attributes-set", {{"path", path}, {removes ? "xattr_removed" : "xattr", xattr.name}});
  return {};
}

Result<SetXattrReply> set_xattr(VersionedRows& rows, const SetXattr& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.path));
  DFS_VALUE(Found found, find(rows, request.path, who));
  DFS_CHECK(check_no_link(found.inode.type, request.path));
  DFS_CHECK(check_may_set_acl(rows, found.inode, request.name, request.path));
  const XattrAction action = request.remove ? XattrAction::remove : XattrAction::set;
  DFS_CHECK(
      apply_xattr(rows, std::move(found), request.path, {request.name, request.value}, action));
  return SetXattrReply{rows.receipt()};
}

Result<XattrList> get_xattrs(Rows& rows, const GetXattrs& request, const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  auto found = find(rows, request.path, who);
  if (!found) return found.error();
  DFS_CHECK(check_no_link(found->inode.type, request.path));
  DFS_CHECK(check_rights(who, found->inode, kMayRead, request.path));
  auto row = rows.get<XattrRow>(keys::xattrs(found->ino));
  if (!row) return row.error();
  XattrList list{row->value_or(XattrRow()).xattrs, {}};
  hide_xattrs(who, list.xattrs);
  if (request.name.empty()) return list;
  std::erase_if(list.xattrs, [&](const Xattr& xattr) { return xattr.name != request.name; });
  if (list.xattrs.empty()) return no_such_xattr(request.name, request.path);
  return list;
}

}  // namespace dfs
