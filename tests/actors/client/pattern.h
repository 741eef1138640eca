// Bytes that are the same in each run, for files to be put.
#pragma once

#include <cstdint>
#include <string>

#include "tests/noise.h"

namespace dfs {

constexpr size_t kMiB = 1 << 20;

inline std::string pattern(size_t size) {
  return noise(12345, size);
}

}  // namespace dfs
