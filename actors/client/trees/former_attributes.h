// For a restore: a file that still has its former content gets its former attributes.
#pragma once

#include "actors/client/trees/file_copier.h"
#include "actors/client/trees/target.h"

namespace dfs::trees {

// False if the two entries show that the attributes are the same.
bool may_have_other_attributes(const InodeInfo& there, const InodeInfo& wanted);

// Gives `file.to` the mode, time, owner, access list and extended attributes of `file.from`, if
// they differ. The job hears of a change, of what the asker may not change, and of a failure.
Task<void> restore_attributes(Job& job, const Copy& order, Target& target, FilePair file);

}  // namespace dfs::trees
