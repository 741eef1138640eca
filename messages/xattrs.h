// Extended attributes of files and directories, as in xattr(7); a part of the conversation
// "namespace": SetXattr → SetXattrReply, GetXattrs → XattrList. StatReply tells their names.
#pragma once

#include <string>
#include <vector>

#include "messages/namespace.h"

namespace dfs {

inline constexpr const char* kXattrPrefix = "user.";  // of those that all users may set
inline constexpr const char* kCapabilities = "security.capability";  // a write removes it
inline constexpr size_t kXattrsMax = 256;                            // of one file or directory
inline constexpr size_t kXattrBytesMax = 64 * 1024;                  // of all its values together

// Says why no attribute has this name, or returns nullptr.
const char* bad_xattr(const std::string& name);
// Only administrators set "security." and "trusted." attributes, and see the latter.
bool is_privileged_xattr(const std::string& name);
// Like bad_xattr(), of all that something has: by name, each once, within the limits.
const char* bad_xattrs(const std::vector<Xattr>& xattrs);

struct SetXattrReply {
  Receipt receipt;
  DFS_MESSAGE(SetXattrReply, receipt)
};
// Whoever may write the file or directory may. `not_found` when there is nothing to remove,
// `too_large` over a limit.
struct SetXattr {
  std::string path;
  std::string name;
  Blob value;
  bool remove = false;
  using Reply = SetXattrReply;
  const char* invalid() const {
    if (const char* why = bad_xattr(name)) return why;
    if (value.bytes.size() > kXattrBytesMax) return "the value is over 64 KiB";
    return bad_path(path);
  }
  DFS_MESSAGE(SetXattr, path, name, value, remove)
};

struct XattrList {
  std::vector<Xattr> xattrs;  // by name
  Freshness freshness = {};
  DFS_MESSAGE(XattrList, xattrs, freshness)
};
// Whoever may read the file or directory may.
struct GetXattrs {
  std::string path;
  std::string name;  // empty: all; else `not_found` when it is not there
  bool stale = false;
  Moment at = {};
  using Reply = XattrList;
  const char* invalid() const {
    const char* why = name.empty() ? nullptr : bad_xattr(name);
    return why != nullptr ? why : bad_path(path);
  }
  DFS_MESSAGE(GetXattrs, path, name, stale, at)
};

}  // namespace dfs
