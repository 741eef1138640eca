// Small objects and indexes live in the table, and not on storage nodes (table_objects.h).
#pragma once

#include <vector>

#include "actors/monitor/rows/rows.h"

namespace dfs {

// Their numbers have one of these bits. Uploads never get so high a number.
inline constexpr ObjectId kSmallObjectBit = ObjectId{1} << 46;
inline constexpr ObjectId kIndexBit = ObjectId{1} << 47;
constexpr bool is_small_object(ObjectId id) {
  return (id & kSmallObjectBit) != 0;
}
constexpr bool is_index(ObjectId id) {
  return (id & kIndexBit) != 0;
}
// An upload whose content a move has put into another object (content/forwarders.h).
inline bool is_forwarder(ObjectId id, const ObjectRow& row) {
  return !is_index(id) && !row.slices.empty();
}

// The bytes that are in no hole.
inline uint64_t data_bytes(const std::vector<Slice>& slices) {
  uint64_t bytes = 0;
  for (const Slice& slice : slices) {
    bytes += is_index(slice.object) ? slice.object_offset : slice.length;
  }
  return bytes;
}

}  // namespace dfs
