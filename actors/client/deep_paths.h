// Reads what lies too deep for a request by path. A mount makes paths of up to kDeepPathBytesMax.
// These flows go there in steps, with requests that begin at an inode (messages/doors/inodes.h).
//
// They fail with `bad_name` for a longer path, for a moment of the past, and in a cluster that
// never had a mount. A walk then names the entry, and goes on.
#pragma once

#include <string>

#include "broker/calls.h"
#include "messages/doors/slices.h"

namespace dfs {

inline bool is_deep(const std::string& path) {
  return path.size() > kPathBytesMax;
}

// How a request names the file `ino`, which has this path.
inline At place_of(const std::string& path, Ino ino) {
  return is_deep(path) ? At{ino} : At{kRootIno, path};
}

// Each answers as the monitor answers the request for a short path. `calls` must outlive the flow.
Task<Result<StatReply>> ask_deep(Calls* calls, Stat request, Duration deadline);
Task<Result<ListReply>> ask_deep(Calls* calls, List request, Duration deadline);
Task<Result<XattrList>> ask_deep(Calls* calls, GetXattrs request, Duration deadline);
// A file with content counts as `sliced`.
Task<Result<OpenFileReply>> ask_deep(Calls* calls, OpenFile request, Duration deadline);

}  // namespace dfs
