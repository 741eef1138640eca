// The index of sharing: for each user and group, the inodes whose access lists name them.
//
// All inodes of a shared tree name the user, but a list of shares wants only the top. So the index
// groups the inodes by their directory. It marks each directory that has such inodes and does not
// show them to the user itself. A reader visits only the marked directories. A change of an inode
// changes a few rows for each name in its list, however large the tree is.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

inline constexpr uint32_t kSharingLevel = 8;  // the feature level from which heads keep the index

// A user or a group, as a part of a key.
using Grantee = std::string;
using Grantees = std::set<Grantee>;
inline constexpr size_t kGranteeBytes = 5;

// As much of an inode as the index depends on.
struct SharedInode {
  uint32_t uid = 0;
  uint64_t links = 1;
  Ino parent = 0;  // 0: there is no such inode
  std::vector<AclEntry> acl;
  DFS_FIELDS(uid, links, parent, acl)
};
struct SharingChange {
  Ino ino = 0;
  SharedInode before;
  SharedInode now;
};

Grantees grantees_of(const Requester& who);
// The users and groups, besides the owner, that the list allows to read or to write.
Grantees shared_with(const SharedInode& inode);
// Its owner, and the users and groups that the list allows to read. They find its entries there.
Grantees readers_of(Ino ino, const SharedInode& directory);

namespace keys {
std::string shared_inodes(const Grantee& grantee, Ino directory);  // the prefix; then the inode
std::string sharing_marks(const Grantee& grantee);                 // the prefix; then the directory
std::string sharing_backlog();  // exists while IndexSharing has work to do
}  // namespace keys

bool concerns_sharing(const SharingChange& change);
Result<void> update_sharing_index(VersionedRows& rows, const std::vector<SharingChange>& changes);
// The heads have reached kSharingLevel. IndexSharing then adds the inodes that exist already.
Result<void> begin_sharing_index(VersionedRows& rows);

}  // namespace dfs
