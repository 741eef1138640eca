#include "actors/table/rocks_errors.h"

#include <rocksdb/status.h>

#include <cerrno>
#include <cstring>

namespace dfs {

Error table_error(const rocksdb::Status& status, const char* action, const std::string& directory) {
  const std::string what =
      std::string("cannot ") + action + " the table in " + directory + ": " + status.ToString();
  if (status.IsCorruption()) {
    return {Code::corrupt, what + "; restore the directory from a good copy"};
  }
  if (status.IsNoSpace()) return {Code::no_space, what + "; free space there"};
  if (what.ends_with(std::strerror(EACCES)) || what.ends_with(std::strerror(EPERM))) {
    return {Code::io_error, what + "; make the user of this process the owner of these files"};
  }
  return {Code::io_error, what + "; check the disk and its free space, then start again"};
}

// RocksDB tells the number of an error only as its text.
bool tells_of_rot(const rocksdb::Status& status) {
  if (status.IsCorruption() || status.IsPathNotFound()) return true;
  const std::string text = status.ToString();
  return status.IsIOError() &&
         (text.ends_with(std::strerror(EIO)) || text.ends_with(std::strerror(EBADMSG)) ||
          text.ends_with(std::strerror(ENOENT)));
}

}  // namespace dfs
