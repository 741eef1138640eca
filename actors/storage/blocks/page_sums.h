// A block of an earlier release has one checksum for each chunk of 64 KiB, so a small read must
// read a whole chunk. While it does, it sums up each page of 4 KiB too. With these sums in memory,
// the next small read in that chunk reads only its own pages.
#pragma once

#include <array>
#include <vector>

#include "actors/storage/blocks/segment_format.h"

namespace dfs::storage {

struct PageSums {
  uint32_t chunk = 0;  // the checksum of the chunk that had these pages
  std::array<uint32_t, kChunkBytes / kAlignment> pages = {};
};

// Each chunk has one slot, and a new chunk replaces the old one there.
class PageSumCache {
 public:
  static constexpr size_t kSlots = 1 << 16;  // 5 MiB remember up to 4 GiB of chunks

  // Of the chunk that begins at this offset of the segment, or null.
  const PageSums* find(const Place& chunk) const {
    if (slots_.empty()) return nullptr;
    const Slot& slot = slots_[slot_of(chunk)];
    return slot.name == name_of(chunk) ? &slot.sums : nullptr;
  }
  void insert(const Place& chunk, const PageSums& sums) {
    if (slots_.empty()) slots_.resize(kSlots);
    slots_[slot_of(chunk)] = {name_of(chunk), sums};
  }

 private:
  struct Slot {
    uint64_t name = 0;
    PageSums sums;
  };
  // The nonce of a segment is random. Neighbours get different slots.
  static uint64_t name_of(const Place& chunk) { return chunk.nonce + chunk.offset; }
  static size_t slot_of(const Place& chunk) { return name_of(chunk) / kChunkBytes % kSlots; }

  std::vector<Slot> slots_;
};

}  // namespace dfs::storage
