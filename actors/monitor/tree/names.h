// The names of an inode. Its row has the first name, where quotas count it. Each further name of a
// file is a row of its own.
//
// Only mounts and the index of sharing need the way from an inode up to the root. So inodes learn
// their names with the first mount or share: new ones at once, and the existing ones by IndexNames.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/tree/tree.h"

namespace dfs {

inline bool has_several_names(const InodeRow& inode) {
  return inode.type != FileType::directory && inode.links > 1;
}
bool is_first_name(const InodeRow& inode, const Place& place);
// Some of the further names, without their entries.
Result<std::vector<Place>> other_names(Rows& rows, Ino ino, size_t limit);

// These change the inode that the entry of the first place names. The caller changes the entries.
Result<void> add_other_name(VersionedRows& rows, const Place& known, const Place& added);
Result<void> replace_name(VersionedRows& rows, const Place& from, const Place& to);
Result<void> drop_name(VersionedRows& rows, const Place& place);  // the inode ends with its last

// Starts to index the names, if that has not begun. True when all inodes know theirs.
Result<bool> begin_name_index(VersionedRows& rows);
// The same for a command that has changed entries. It leaves all the work to IndexNames.
Result<void> require_name_index(VersionedRows& rows);
Result<bool> is_indexing_names(Rows& rows);

}  // namespace dfs
