// The arithmetic of an erasure code: Reed-Solomon over GF(2^8) with a Cauchy matrix, by ISA-L. The
// matrix is a format on disk, so it never changes. Any thread may call these functions.
#pragma once

#include <span>

#include "messages/redundancy.h"

namespace dfs {

// Bytes of the shard in `slot`.
struct ShardBytes {
  uint32_t slot = 0;
  const uint8_t* bytes = nullptr;
};

// Computes the `code.parity` parity cells of a row from its `code.data` data cells.
void compute_parity(ErasureCode code, std::span<const uint8_t* const> data,
                    std::span<uint8_t* const> parity, size_t length);

// Computes a range of the shard in `slot` from the same range of `code.data` different shards.
void restore_shard(ErasureCode code, std::span<const ShardBytes> known, uint32_t slot, uint8_t* out,
                   size_t length);

}  // namespace dfs
