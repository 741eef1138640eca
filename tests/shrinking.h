// Content for tests of compression.
#pragma once

#include <string>

namespace dfs {

// Random bytes then shrink to about half, between these two places.
inline std::string shrinking(std::string bytes, size_t from = 0, size_t until = std::string::npos) {
  for (size_t at = from; at + 64 <= bytes.size() && at < until; at += 64)
    bytes.replace(at, 32, 32, ' ');
  return bytes;
}

}  // namespace dfs
