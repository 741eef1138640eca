// Tries whether a directory really stores bytes.
#pragma once

#include <string>
#include <string_view>

#include "actors/disk.h"

namespace dfs::storage {

// Writes `bytes`, at most a page, into the file `path`, syncs, reads them past the page cache, and
// removes the file. Returns what it has read. It blocks.
Result<std::string> try_disk(Disk& disk, const std::string& path, std::string_view bytes);

}  // namespace dfs::storage
