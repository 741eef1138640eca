// Asks a mount of this machine how it is doing. It needs no cluster, but it waits for a mount whose
// processes stand still.
#pragma once

#include <sys/xattr.h>

#include <cerrno>
#include <string>

#include "actors/mount/status/mount_status.h"
#include "messages/xattrs.h"

namespace dfs::cli {

// `question` is kStatusXattr or kDrainXattr. The text of an error is the state of the mount. The
// code is `io_error` only if its processes have ended.
inline Result<mount::MountStatus> ask_mount(const std::string& directory, const char* question) {
  std::string bytes(kXattrBytesMax, '\0');
  const ssize_t size = ::getxattr(directory.c_str(), question, bytes.data(), bytes.size());
  if (size < 0) {
    const bool has_ended = errno == ENOTCONN || errno == ECONNABORTED;
    return Error{has_ended ? Code::io_error : Code::local_io, errno == EACCES ? "private" : "dead"};
  }
  bytes.resize(static_cast<size_t>(size));
  return decode<mount::MountStatus>(bytes);
}

}  // namespace dfs::cli
