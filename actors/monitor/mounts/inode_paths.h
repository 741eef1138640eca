// From an inode to its path. Requests that begin at an inode (messages/doors/inodes.h) then follow
// the same rules as all others: rights on the way, tickets for a directory, pools and events.
#pragma once

#include <string>

#include "actors/monitor/tree/tree.h"
#include "messages/doors/inodes.h"

namespace dfs {

struct Located : Found {
  std::string path;  // of a file without a name: its last one
};

Error stale_inode(Ino ino);

// The path from the root. It need not exist.
Result<std::string> path_of(Rows& rows, const At& at, const Requester& who);
// What is there. A file without a name exists only for the users who keep it open. Who has a
// permit for an inode reaches it in any place.
Result<Located> locate(Rows& rows, const At& at, const Requester& who);
// A regular file that `who` may read or write. Its owner and the holder of a permit always may.
Result<Located> locate_content(Rows& rows, const At& at, const Requester& who, uint32_t rights);
// The pool for new bytes of the file; empty: the default one.
Result<std::string> pool_of_file(Rows& rows, const Located& file);

}  // namespace dfs
