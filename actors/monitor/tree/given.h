// What a writer says of an inode besides its content (messages/attributes.h), as far as it is the
// writer's to say.
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/attributes.h"

namespace dfs {

// The mode that is asked for in `directory`: less the umask, unless a default access list there
// says who may do what (acl(5)).
Result<uint32_t> asked_mode(Rows& rows, Ino directory, uint32_t mode, uint32_t umask);

// Gives it to `inode`, which is new when the requester just made it. `mode` is the one that is
// asked for. What is not theirs stays as it is, and is returned as bits of `left_out`.
uint32_t give(const VersionedRows& rows, const GivenAttributes& given, uint32_t mode, bool is_new,
              InodeRow& inode);

// The same of the extended attributes, which are a row of their own.
void give_xattrs(VersionedRows& rows, const GivenAttributes& given, Ino ino);

// All that `inode` has, for a copy of it. Extended attributes are copied apart.
GivenAttributes all_of(const InodeRow& inode);

// The modification time becomes that one; kTimeOfChange: that of this command.
void set_modified(const VersionedRows& rows, int64_t modified_ns, InodeRow& inode);

}  // namespace dfs
