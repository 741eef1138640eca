// Content for tests: bytes that look random and are the same for the same seed.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>

namespace dfs {

// A shorter content is the beginning of a longer one. Tests make gigabytes of it in a build without
// optimisation, so it goes by words and without the checks of the sanitizers.
__attribute__((no_sanitize("address", "undefined"))) inline std::string noise(uint64_t seed,
                                                                              size_t size) {
  uint64_t state = (seed + 1) * 0x9e3779b97f4a7c15ull;
  std::string bytes(size + sizeof state, '\0');
  char* const out = bytes.data();
  for (size_t at = 0; at < size; at += sizeof state) {
    state ^= state << 13;
    state ^= state >> 7;
    state ^= state << 17;
    std::memcpy(out + at, &state, sizeof state);
  }
  return bytes.substr(0, size);  // without spare bytes, in which a read past the end would hide
}

}  // namespace dfs
