// Extended attributes, and access lists in the form of two of them.
#include <sys/stat.h>

#include <algorithm>

#include "actors/client/local_attributes.h"
#include "actors/mount/xattrs.h"
#include "messages/doors/buckets.h"

namespace dfs::mount {

namespace {

constexpr std::string_view kAccessAcl = "system.posix_acl_access";
constexpr std::string_view kDefaultAcl = "system.posix_acl_default";

LookUp lists_of(Ino ino, const Who& who) {
  return {.at = {ino}, .as = who.as, .lists = true};
}

std::vector<AclEntry> swapped(std::vector<AclEntry> acl, const FileSystem& system) {
  for (AclEntry& entry : acl) {
    if (entry.tag == AclTag::user) entry.id = system.uids(entry.id);
    if (entry.tag == AclTag::group) entry.id = system.gids(entry.id);
  }
  return acl;
}

}  // namespace

bool is_acl(const std::string& name) {
  return name == kAccessAcl || name == kDefaultAcl;
}

Result<std::string> acl_value(const StatReply& inode, const std::string& name,
                              const FileSystem& system) {
  const std::vector<AclEntry>& acl = name == kAccessAcl ? inode.acl : inode.default_acl;
  if (acl.empty()) return posix_error(ENODATA);
  return acl_for_kernel(swapped(acl, system));
}

Result<std::string> xattr_value(XattrList list, const std::string& name) {
  for (Xattr& xattr : list.xattrs) {
    if (xattr.name == name) return std::move(xattr.value.bytes);
  }
  return posix_error(ENODATA);
}

std::string xattr_names(StatReply inode, const Caller& as) {
  if (!inode.acl.empty()) inode.xattrs.emplace_back(kAccessAcl);
  if (!inode.default_acl.empty()) inode.xattrs.emplace_back(kDefaultAcl);
  const bool is_root = as.named && as.uid == 0;
  std::string names;
  for (const std::string& name : inode.xattrs) {
    if (is_root || !name.starts_with("trusted.")) names += name + '\0';
  }
  return names;
}

Task<Result<std::string>> FileSystem::get_xattr(Who who, Ino ino, std::string name) {
  if (!is_acl(name) && bad_xattr(name) != nullptr) co_return posix_error(EOPNOTSUPP);
  // The kernel asks before writes, which must not wait for the heads.
  const FilePointer file = find_file(ino);
  const bool before_write = file && name == kCapabilities;
  if (before_write && !file->committed().has_xattrs) co_return posix_error(ENODATA);
  DFS_AWAIT_VALUE(const InodeView view, present_attributes(who, ino));
  if (!(is_acl(name) ? view.info.has_acl : view.info.has_xattrs)) co_return posix_error(ENODATA);
  if (ino == root() && is_away()) co_return posix_error(EIO);
  if (is_acl(name)) {
    DFS_AWAIT_VALUE(const StatReply reply, ask_about(ino, lists_of(ino, who)));
    co_return acl_value(reply, name, *this);
  }
  DFS_AWAIT_VALUE(XattrList list, ask_about(ino, ReadXattrs{ino, who.as}));
  co_return xattr_value(std::move(list), name);
}

Task<Result<std::string>> FileSystem::list_xattrs(Who who, Ino ino) {
  DFS_AWAIT_VALUE(const InodeView view, present_attributes(who, ino));
  if (!view.info.has_acl && !view.info.has_xattrs) co_return std::string();
  if (ino == root() && is_away()) co_return posix_error(EIO);
  DFS_AWAIT_VALUE(StatReply reply, ask_about(ino, lists_of(ino, who)));
  co_return xattr_names(std::move(reply), who.as);
}

Task<Result<void>> FileSystem::set_acl(Who who, ChangeXattr request) {
  // A removal has no value. Linux 6.1 also passes an empty value on, which means the same.
  const std::string& value = request.xattr.value.bytes;
  const std::optional<std::vector<AclEntry>> acl =
      value.empty() ? std::vector<AclEntry>() : acl_of_kernel(value);
  if (!acl) co_return posix_error(EINVAL);
  if (acl->size() > kAclEntriesMax) co_return posix_error(ENOSPC);
  const Caller& as = request.as;
  DFS_AWAIT_VALUE(const InodeView view, present_attributes(who, request.ino));
  ChangeInode wanted{{request.ino}, as, {}, view.info.mode & ~uint32_t{S_ISGID}};
  GivenAttributes& given = wanted.given;
  given.set_acl = request.xattr.name == kAccessAcl;
  given.set_default_acl = !given.set_acl;
  (given.set_acl ? given.acl : given.default_acl) = swapped(*acl, *this);
  // As with chmod(2), nobody keeps the set-gid bit of a group that they are not in.
  const uint32_t gid = view.info.gid;
  const bool member =
      as.uid == 0 || as.gid == gid || std::count(as.groups.begin(), as.groups.end(), gid) > 0;
  given.set_mode = given.set_acl && !member && wanted.mode != view.info.mode;
  DFS_AWAIT_OK(change(who, wanted));
  common_.kernel.drop_attributes(view.node);
  co_return Result<void>();
}

Task<Result<void>> FileSystem::set_xattr(Who who, ChangeXattr request) {
  if (is_acl(request.xattr.name)) co_return DFS_AWAIT(set_acl(who, request));
  if (bad_xattr(request.xattr.name) != nullptr) co_return posix_error(EOPNOTSUPP);
  request.as.origin = common_.session.origin();
  // The metadata of S3 ends with the next commit, so the earlier writes come first.
  const FilePointer file = find_file(request.ino);
  if (file && request.xattr.name.starts_with(kMetadataPrefix)) DFS_AWAIT(file->commit_all());
  const Instant asked = common_.bus.now();
  DFS_AWAIT_VALUE(const InodesChanged reply,
                  ask_by_path(who, path_or_descriptor(request.ino), request, request.ino));
  learn(reply, asked);
  co_return Result<void>();
}

}  // namespace dfs::mount
