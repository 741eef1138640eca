// Where the bytes of a block lie in its shards. This is a format on disk, so it never changes.
//
// A block consists of rows. A row has `data` cells of 1 MiB, and cell c goes to shard c. The last
// row may be short. Its cells are equal and a multiple of 4 KiB, and zeros fill them.
#pragma once

#include <vector>

#include "messages/redundancy.h"

namespace dfs {

inline constexpr uint64_t kCellUnit = 4096;

// Bytes of one cell.
struct CellRange {
  uint32_t slot = 0;
  uint64_t offset = 0;  // in the shard
  uint32_t length = 0;
  bool operator==(const CellRange&) const = default;
};

class Cells {
 public:
  Cells(ErasureCode code, uint64_t block_length) : code_(code), block_length_(block_length) {}

  uint64_t row_bytes() const { return code_.data * uint64_t{kPartBytes}; }  // of a full row
  uint64_t rows() const { return (block_length_ + row_bytes() - 1) / row_bytes(); }
  uint64_t content_of(uint64_t row) const;  // bytes of the block
  uint32_t cell_bytes(uint64_t row) const;
  uint64_t shard_length() const;

  // The cells that have this range of the block, in order.
  std::vector<CellRange> of_range(uint64_t offset, uint64_t length) const;

 private:
  ErasureCode code_;
  uint64_t block_length_;
};

// The block size of a coded pool. Each shard is about as long as a block with copies.
uint64_t coded_block_bytes(ErasureCode code, uint64_t usual_block_bytes);

}  // namespace dfs
