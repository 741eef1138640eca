// Where the content of files that were read is kept on this machine
// (actors/client/cache/disk_cache.h).
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "messages/result.h"

namespace dfs {
class DiskCache;
}

namespace dfs::cli {

inline constexpr uint64_t kCacheBytesDefault = 4ull << 30;

// $XDG_CACHE_HOME/zdfs, or ~/.cache/zdfs; empty when neither is known.
std::string default_cache_directory();

// `local_io` or `usage` with the reason why there is none: it is turned off, has no place, or would
// be open to other users, who could read what is kept and put something else there.
Result<std::shared_ptr<DiskCache>> open_cache(const std::string& directory, uint64_t bytes_max);

}  // namespace dfs::cli
