#include "actors/storage/blocks/checksums.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "messages/encoding/crc32c.h"

namespace dfs::storage {

// crc32c_combine() is linear, so four small tables do its work for a whole page.
uint32_t crc_of_pages(const uint32_t* sums, uint64_t size) {
  static const auto shifted = [] {
    std::array<std::array<uint32_t, 256>, 4> tables{};
    for (uint32_t i = 0; i < 4 * 256; ++i)
      tables[i / 256][i % 256] = crc32c_combine(i % 256 << (i / 256 * 8), 0, kAlignment);
    return tables;
  }();
  if (size <= kAlignment) return *sums;
  uint32_t crc = 0;
  for (; size >= kAlignment; size -= kAlignment) {
    crc = shifted[0][crc & 255] ^ shifted[1][crc >> 8 & 255] ^ shifted[2][crc >> 16 & 255] ^
          shifted[3][crc >> 24] ^ *sums++;
  }
  return size == 0 ? crc : crc32c_combine(crc, *sums, size);
}

void hash_pages(const uint8_t* data, uint64_t size, uint32_t* sums) {
  for (uint64_t at = 0; at < size; at += kAlignment)
    *sums++ = crc32c(data + at, std::min(kAlignment, size - at));
}

// Copies while hashing: each chunk is hashed first and copied out of the processor's cache, so main
// memory is read once.
uint32_t hash_chunks(const Payload& payload, uint8_t* copy_to, uint32_t* entries, uint32_t* pages) {
  for (size_t at = 0; at < payload.size(); at += kChunkBytes) {
    const size_t size = std::min<size_t>(kChunkBytes, payload.size() - at);
    hash_pages(payload.data() + at, size, pages + at / kAlignment);
    if (copy_to != nullptr) std::memcpy(copy_to + at, payload.data() + at, size);
    entries[at / kChunkBytes] = crc_of_pages(pages + at / kAlignment, size);
  }
  return payload.empty() ? 0 : crc_of_pages(pages, payload.size());
}

Error wrong_payload(const BlockKey& key, uint64_t offset) {
  return {Code::corrupt,
          "the part at " + std::to_string(offset) + " of block " + to_string(key) +
              " does not match its checksum; it was damaged on the way, send it again"};
}

}  // namespace dfs::storage
