// Tells the inodes that mounts may judge by themselves from those that only the heads judge.
#pragma once

#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// Whether the row uses a field whose meaning mounts do not know (InodeInfo::has_rules). A new field
// of InodeRow counts as such until inode_rules.cc lists it.
bool has_unknown_rules(const InodeRow& inode);

// For the reply to a change, which all heads must make alike.
void tell_of_rules(const VersionedRows& rows, const InodeRow& inode, InodeInfo& info);

}  // namespace dfs
