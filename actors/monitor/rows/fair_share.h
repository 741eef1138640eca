// Many limits are for the whole cluster. No single user or pool may use one up.
#pragma once

#include <cstdint>

namespace dfs {

// Whether a party that has `own` of `all` may take more. It may have three times as much as is
// still free. So the first party gets three quarters of `most`, and the next one three quarters of
// the rest.
constexpr bool has_fair_share(uint64_t own, uint64_t all, uint64_t most) {
  return all < most && own / 3 < most - all;
}

}  // namespace dfs
