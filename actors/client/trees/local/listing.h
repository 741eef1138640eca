// The entries of this machine in the form of the cluster's, so that one walk serves both.
//
// `ino` and `version` together name a file: `version` has the number of its device. Both functions
// block, and fail with `local_io`.
#pragma once

#include <string>

#include "messages/namespace.h"

namespace dfs::trees {

// What costs one more call for each entry.
struct LocalDetails {
  bool list_bits = false;
  bool has_xattrs = false;  // also true for an access list
};

// A symbolic link at `path` is followed if `follows`.
Result<InodeInfo> stat_local(const std::string& path, bool follows, LocalDetails details = {});

// All entries in one page; what is removed meanwhile is passed over. It fails when any entry cannot
// be looked at: a sync must not take that entry for missing.
Result<ListReply> list_local(const std::string& directory, LocalDetails details = {});

}  // namespace dfs::trees
