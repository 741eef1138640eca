// Which moment a mount shows. Only a mount of the past has this extended attribute.
#pragma once

#include <sys/xattr.h>

#include <string>

#include "messages/namespace.h"

namespace dfs::mount {

inline constexpr const char* kMomentXattr = "system.zdfs.at";

// As it was named for the mount at this directory.
inline Moment mounted_moment(const std::string& directory) {
  std::string bytes(2 * kNameBytesMax, '\0');
  const ssize_t size = ::getxattr(directory.c_str(), kMomentXattr, bytes.data(), bytes.size());
  if (size < 0) return {};
  bytes.resize(static_cast<size_t>(size));
  const Result<Moment> moment = decode<Moment>(bytes);
  return moment ? *moment : Moment();
}

}  // namespace dfs::mount
