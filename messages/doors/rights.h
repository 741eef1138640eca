// Who may do what with a file or directory: a pure function of the inode and the requester, as
// POSIX (IEEE 1003.1-2017, 4.5 "File Access Permissions") and, for access control lists, acl(5) say
// it. The heads and the mounts share this code.
//
// The mode of an inode with a list is in step with it: the bits of the group are those of the mask.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "messages/cluster/requester.h"
#include "messages/namespace.h"

namespace dfs {

inline constexpr uint32_t kMayRead = 4;
inline constexpr uint32_t kMayWrite = 2;
inline constexpr uint32_t kMaySearch = 1;  // of a directory

inline constexpr uint32_t kModeBits = 07777;
inline constexpr uint32_t kSetUid = 04000;
inline constexpr uint32_t kSetGid = 02000;
inline constexpr uint32_t kSticky = 01000;

// The fields of an inode that these functions read, whichever type has them.
struct InodeRights {
  template <class Inode>
  InodeRights(const Inode& inode)  // NOLINT(google-explicit-constructor)
      : mode(inode.mode),
        uid(inode.uid),
        gid(inode.gid),
        acl(inode.acl),
        default_acl(inode.default_acl) {}
  uint32_t mode;
  uint32_t uid;
  uint32_t gid;
  const std::vector<AclEntry>& acl;
  const std::vector<AclEntry>& default_acl;
};
// The same for the functions that change them.
struct ChangedRights {
  template <class Inode>
  ChangedRights(Inode& inode)  // NOLINT(google-explicit-constructor)
      : type(inode.type),
        mode(inode.mode),
        uid(inode.uid),
        gid(inode.gid),
        acl(inode.acl),
        default_acl(inode.default_acl) {}
  FileType type;
  uint32_t& mode;
  uint32_t& uid;
  uint32_t& gid;
  std::vector<AclEntry>& acl;
  std::vector<AclEntry>& default_acl;
};

// For whom the requester may ask, and who asks then. `denied` if the ticket is not for others.
ForOthers others_of(const Requester& who);
Result<Requester> acting(Requester who, const Caller& caller);
// The same user, without the limits of modes and of a ticket for one directory.
Requester with_all_rights(Requester who);

bool is_in_group(const Requester& who, uint32_t gid);
// Whether all of `rights` are theirs: the access check algorithm of acl(5). An administrator's are.
bool may(const Requester& who, const InodeRights& inode, uint32_t rights);
inline bool owns(const Requester& who, const InodeRights& inode) {
  return who.admin || who.uid == inode.uid;
}
// Whether the sticky bit of `directory`, if it has one, lets them take `inode` out of it.
bool may_take_out(const Requester& who, const InodeRights& directory, const InodeRights& inode);
// Whether the inode's group may become `gid` by their word.
bool may_give_to_group(const Requester& who, const InodeRights& inode, uint32_t gid);

// Whether the claim holds for this local user. `named` has the name of Deed::take, or is null.
bool is_entitled(const Caller& caller, const Claim& claim, const InodeRights& inode,
                 const InodeRights* named);
// Of the access list and the default list.
uint32_t checksum_of_lists(const InodeRights& inode);

// Whether a ticket that is good for `below` alone is good for `path`: for what is there, and for
// adding, taking away or renaming it. Both are valid paths (namespace.h).
bool is_within(const std::string& path, const std::string& below);
bool is_strictly_within(const std::string& path, const std::string& below);

// Owner, group, mode and lists of an inode that `who` makes in `directory`: acl(5), "Object
// creation and default ACLs". Its type is set already.
void inherit(ChangedRights inode, const Requester& who, const InodeRights& directory,
             uint32_t mode);
// chmod(2) by somebody who may.
void change_mode(ChangedRights inode, const Requester& who, uint32_t mode);
// The owner or the group changes: what was meant for others with their rights ends.
void drop_set_id(ChangedRights inode, const Requester& who);
// Takes a valid list, or none; the mode follows.
void change_acl(ChangedRights inode, const Requester& who, std::vector<AclEntry> acl);
// In the order of acl(5), so that equal lists are equal bytes.
std::vector<AclEntry> in_order(std::vector<AclEntry> acl);

// "read", "write", "search", "write and search"; for people.
std::string name_of_rights(uint32_t rights);

}  // namespace dfs
