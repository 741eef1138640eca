// The hash by which members compare their tables. Stored logs and points depend on it.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

#include "actors/table.h"

namespace dfs {

inline uint64_t mix(uint64_t hash, uint64_t word) {
  constexpr uint64_t kHashFactor = 0x9e3779b97f4a7c15;
  hash = (hash ^ word) * kHashFactor;
  return hash ^ (hash >> 32);
}

inline uint64_t mix(uint64_t hash, std::string_view bytes) {
  hash = mix(hash, bytes.size());
  uint64_t word = 0;
  for (; bytes.size() >= sizeof word; bytes.remove_prefix(sizeof word)) {
    std::memcpy(&word, bytes.data(), sizeof word);
    hash = mix(hash, word);
  }
  if (bytes.empty()) return hash;
  word = 0;
  std::memcpy(&word, bytes.data(), bytes.size());
  return mix(hash, word);
}

inline uint64_t mix(uint64_t hash, const Batch& batch) {
  for (const auto& [key, value] : batch.changes()) {
    hash = mix(hash, key);
    hash = value ? mix(hash, *value) : mix(hash, ~uint64_t{0});
  }
  return hash;
}

}  // namespace dfs
