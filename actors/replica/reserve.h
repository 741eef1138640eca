// A file that only takes space. A member deletes it when its log or its table finds the disk full.
// So removals and compactions go on, also if another program has filled the disk.
#pragma once

#include <cstdint>
#include <string>

#include "actors/disk.h"

namespace dfs {

// Both block. `directory` is that of the log.

// Returns whether the file is there now.
bool take_reserve(Disk& disk, const std::string& directory, uint64_t bytes);
void release_reserve(Disk& disk, const std::string& directory);

}  // namespace dfs
