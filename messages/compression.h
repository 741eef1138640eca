// What the heads know of a compressed object. frames/frames.h has its bytes.
#pragma once

#include <cstdint>

#include "messages/message.h"

namespace dfs {

inline constexpr uint64_t kFrameBytes = 64 * 1024;  // of content
inline constexpr uint64_t kFramesInPage = 256;      // of the index
inline constexpr uint64_t kPageContentBytes = kFrameBytes * kFramesInPage;
// A writer keeps some compressed blocks in memory.
inline constexpr uint64_t kCompressedBlockBytesMax = 16 << 20;

constexpr uint64_t index_bytes_for(uint64_t content) {
  return (content + kFrameBytes - 1) / kFrameBytes * 2 +
         (content + kPageContentBytes - 1) / kPageContentBytes * 12;
}

struct Compression {
  static constexpr uint32_t kZstd = 1;
  uint32_t method = 0;  // 0: the object is not compressed
  uint64_t plain_bytes = 0;
  uint64_t bytes = 0;  // of frames and index, before any encryption
  bool is_set() const { return method != 0; }
  bool operator==(const Compression&) const = default;
  static constexpr size_t kFieldsWrittenAlways = 0;
  DFS_FIELDS(method, plain_bytes, bytes)
  const char* invalid() const {
    if (method > kZstd) return "the compression is not known; use a newer version";
    if (!is_set()) return plain_bytes == 0 && bytes == 0 ? nullptr : "sizes without a compression";
    const bool fits = plain_bytes < uint64_t{1} << 60 && bytes > index_bytes_for(plain_bytes) &&
                      bytes - index_bytes_for(plain_bytes) < plain_bytes;
    return fits ? nullptr : "the compressed size does not fit the content";
  }
};

}  // namespace dfs
