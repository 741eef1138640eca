#include "cli/local/local_cache.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>

#include "actors/client/cache/disk_cache.h"
#include "actors/disk/posix_disk.h"

namespace dfs::cli {

std::string default_cache_directory() {
  const char* const caches = std::getenv("XDG_CACHE_HOME");
  if (caches != nullptr && caches[0] == '/') return std::string(caches) + "/zdfs";
  const char* const home = std::getenv("HOME");
  if (home != nullptr && home[0] == '/') return std::string(home) + "/.cache/zdfs";
  return {};
}

Result<std::shared_ptr<DiskCache>> open_cache(const std::string& directory, uint64_t bytes_max) {
  if (bytes_max == 0) {
    return Error{Code::usage, "the cache is turned off; give --cache-size, such as 4G"};
  }
  if (directory.empty()) {
    return Error{Code::usage, "there is no place for the cache; set HOME or --cache-dir"};
  }
  struct stat about {};
  if (::stat(directory.c_str(), &about) == 0) {
    if (about.st_uid != ::geteuid()) {
      return Error{Code::local_io,
                   directory + " belongs to another user; give a --cache-dir of your own"};
    }
    if ((about.st_mode & 077) != 0) {
      return Error{
          Code::local_io,
          directory + " is open to other users; chmod 700 it, or give another --cache-dir"};
    }
  }
  return std::make_shared<DiskCache>(make_private_disk(), directory, bytes_max);
}

}  // namespace dfs::cli
