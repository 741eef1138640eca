#include "messages/erasure/cells.h"

namespace dfs {

uint64_t Cells::content_of(uint64_t row) const {
  return std::min(row_bytes(), block_length_ - row * row_bytes());
}

uint32_t Cells::cell_bytes(uint64_t row) const {
  const uint64_t unit = kCellUnit * code_.data;
  return static_cast<uint32_t>((content_of(row) + unit - 1) / unit * kCellUnit);
}

uint64_t Cells::shard_length() const {
  return rows() == 0 ? 0 : (rows() - 1) * kPartBytes + cell_bytes(rows() - 1);
}

std::vector<CellRange> Cells::of_range(uint64_t offset, uint64_t length) const {
  std::vector<CellRange> ranges;
  for (const uint64_t end = std::min(offset + length, block_length_); offset < end;) {
    const uint64_t row = offset / row_bytes();
    const uint64_t cell = cell_bytes(row);
    const uint64_t in_row = offset % row_bytes();
    const uint64_t taken = std::min(cell - in_row % cell, end - offset);
    ranges.push_back({static_cast<uint32_t>(in_row / cell), row * kPartBytes + in_row % cell,
                      static_cast<uint32_t>(taken)});
    offset += taken;
  }
  return ranges;
}

uint64_t coded_block_bytes(ErasureCode code, uint64_t usual_block_bytes) {
  const uint64_t row = code.data * uint64_t{kPartBytes};
  return std::min(code.data * usual_block_bytes, kBlockBytesMax / row * row);
}

}  // namespace dfs
