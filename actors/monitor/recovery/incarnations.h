// Each restore begins an incarnation. Its numbers lie above all that an earlier one may have used.
#pragma once

#include <algorithm>
#include <cstdint>

namespace dfs {

// `restored` may come from an old backup, and later incarnations may have gone on from there. So
// each incarnation has a range of its own.
constexpr uint64_t first_number_of(uint64_t incarnation, uint64_t restored) {
  return std::max(restored + (uint64_t{1} << 32), incarnation << 34);
}

}  // namespace dfs
