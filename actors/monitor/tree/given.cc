#include "actors/monitor/tree/given.h"

#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

uint32_t give_owners(const Requester& who, const GivenAttributes& given, InodeRow& inode) {
  uint32_t left_out = 0;
  const bool new_owner = given.set_owner && given.uid != inode.uid;
  const bool new_group = given.set_group && given.gid != inode.gid;
  if (new_owner && !who.admin) left_out |= kOwnerLeftOut;
  if (new_group && !may_give_to_group(who, inode, given.gid)) left_out |= kGroupLeftOut;
  const bool changes = (new_group && (left_out & kGroupLeftOut) == 0) || (new_owner && who.admin);
  if (!changes) return left_out;
  drop_set_id(inode, who);
  if (new_group && (left_out & kGroupLeftOut) == 0) inode.gid = given.gid;
  if (new_owner && who.admin) inode.uid = given.uid;
  return left_out;
}

// First the lists: what a list leaves of the mode is not the mode that was asked for.
void give_mode(const Requester& who, const GivenAttributes& given, uint32_t mode, bool is_new,
               InodeRow& inode) {
  if (given.set_acl) {
    if (is_new) {  // no list is inherited then
      inode.acl.clear();
      inode.mode = (inode.mode & ~0777u) | (mode & 0777);
    }
    change_acl(inode, who, given.acl);
  }
  if (given.set_default_acl && inode.type == FileType::directory) {
    inode.default_acl = in_order(given.default_acl);
  }
  if (given.set_mode) change_mode(inode, who, mode);
}

bool same_rights(const InodeRow& a, const InodeRow& b) {
  return a.mode == b.mode && a.acl == b.acl && a.default_acl == b.default_acl;
}

}  // namespace

Result<uint32_t> asked_mode(Rows& rows, Ino directory, uint32_t mode, uint32_t umask) {
  if (umask == 0) return mode;
  auto inode = rows.require<InodeRow>(keys::inode(directory));
  if (!inode) return inode.error();
  return inode->default_acl.empty() ? mode & ~umask : mode;
}

void set_modified(const VersionedRows& rows, int64_t modified_ns, InodeRow& inode) {
  if (modified_ns == kTimeOfChange) return inode.touch(rows.stamp_ms());
  inode.set_modified_ns(modified_ns);
}

uint32_t give(const VersionedRows& rows, const GivenAttributes& given, uint32_t mode, bool is_new,
              InodeRow& inode) {
  const Requester& who = rows.requester();
  const bool owner = owns(who, inode);  // before it is given away
  uint32_t left_out = give_owners(who, given, inode);
  // A program that is to run with the rights of its owner does not run with those of another.
  if (left_out != 0 && inode.type == FileType::file) {
    mode &= ~(kSetUid | kSetGid);
    if (is_new) drop_set_id(inode, who);
  }
  if (inode.type != FileType::link) {
    InodeRow changed;
    changed.type = inode.type;
    changed.gid = inode.gid;
    changed.mode = inode.mode;
    changed.acl = inode.acl;
    changed.default_acl = inode.default_acl;
    give_mode(who, given, mode, is_new, changed);
    if (!owner && !same_rights(changed, inode)) {
      left_out |= kModeLeftOut;
    } else {
      inode.mode = changed.mode;
      inode.acl = std::move(changed.acl);
      inode.default_acl = std::move(changed.default_acl);
    }
  }
  // Who tells the time of a file, or a umask, has told its mode too, and not left it at 0644.
  const bool tells = given.set_mode || (is_new && (given.set_modified || given.umask != 0));
  if (tells && (left_out & kModeLeftOut) == 0) inode.mode_known = true;
  if (!given.set_modified) return left_out;
  if (!owner && given.modified_ns != kTimeOfChange) return left_out | kTimeLeftOut;
  set_modified(rows, given.modified_ns, inode);
  return left_out;
}

void give_xattrs(VersionedRows& rows, const GivenAttributes& given, Ino ino) {
  if (given.set_xattrs) replace_xattrs(rows, ino, given.xattrs);
}

GivenAttributes all_of(const InodeRow& inode) {
  GivenAttributes all;
  all.set_mode = all.set_acl = all.set_owner = all.set_group = all.set_modified = true;
  all.acl = inode.acl;
  all.uid = inode.uid;
  all.gid = inode.gid;
  all.modified_ns = inode.modified_ns();
  return all;
}

}  // namespace dfs
