// Equal checksums do not prove equal content. For example, all files that end with their own CRC32C
// have the same one.
#pragma once

#include <string>

#include "actors/client/client.h"

namespace dfs::trees {

struct FileAtMoment {
  std::string path;
  Moment at;
  InodeInfo info;
};

// True if two files have the same size and checksum, but other bytes, or bytes that cannot be read.
// It reads them only if they are neither one version nor one object.
Task<bool> checksums_mislead(Client& client, FileAtMoment first, FileAtMoment second);

}  // namespace dfs::trees
