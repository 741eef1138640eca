// Extended attributes and access lists, as the kernel wants them.
#pragma once

#include <string>

#include "actors/mount/file_system.h"

namespace dfs::mount {

bool is_acl(const std::string& name);

// These two fail with ENODATA.
Result<std::string> acl_value(const StatReply& inode, const std::string& name,
                              const FileSystem& system);
Result<std::string> xattr_value(XattrList list, const std::string& name);
// Each name ends with NUL.
std::string xattr_names(StatReply inode, const Caller& as);

}  // namespace dfs::mount
