// Reads a small local file into memory.
#pragma once

#include <cstddef>
#include <string>

#include "messages/result.h"

namespace dfs {

inline constexpr size_t kWholeFileBytesMax = 1 << 20;

// The bytes of the file. Fails with `local_io` if it cannot be read or has more than `limit` bytes.
// Use this instead of an iterator over a stream, which throws when a read fails: on a directory,
// or in /proc when the process has just ended.
Result<std::string> read_whole_file(const std::string& path, size_t limit = kWholeFileBytesMax);

// The same for the rest of an open file. Errors call it `name`.
Result<std::string> read_to_end(int file, const std::string& name,
                                size_t limit = kWholeFileBytesMax);

}  // namespace dfs
