// How much memory an upload gets, and which blocks fit into it.
#pragma once

#include "actors/gateway/common/transfer_memory.h"
#include "messages/types.h"

namespace dfs::gateway {

// Uploads up to this size are read before they begin; larger ones are streams.
inline constexpr uint64_t kWholeBytesMax = 1ull << 20;
// A stream holds so many of its blocks at once, the one that is read included, and what comes in
// meanwhile.
inline constexpr int64_t kBlocksHeld = 3;
inline constexpr int64_t kBodyBytes = 2ull << 20;

inline Task<std::shared_ptr<TransferMemory::Share>> take_upload_memory(TransferMemory& memory,
                                                                       Bus& bus,
                                                                       std::string party) {
  return memory.take(bus, std::move(party), kBlocksHeld * kBlockBytesMin + kBodyBytes,
                     kBlocksHeld * kBlockBytesDefault + kBodyBytes);
}

// Larger blocks have whole rows of the usual codes. A reader must join the cells of a short row.
inline uint64_t block_bytes_in(const TransferMemory::Share& share) {
  constexpr uint64_t kRowBytes = 4 * uint64_t{kPartBytes};
  const uint64_t most = (share.bytes() - kBodyBytes) / kBlocksHeld;
  return most - most % (most < kRowBytes ? kPartBytes : kRowBytes);
}

}  // namespace dfs::gateway
