// Pauses between the attempts of a retry loop. Each pause is twice the one before, up to a limit.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/bus.h"

namespace dfs {

class Backoff {
 public:
  constexpr Backoff(Duration first, Duration longest)
      : first_(first), longest_(longest), next_(first) {}

  Duration next() {
    const Duration pause = std::min(next_, longest_);
    next_ = 2 * std::min(pause, Duration::max() / 2);
    return pause;
  }
  // 0.5 to 1.5 times next(), so that clients that failed together do not return together.
  Duration next_with_jitter(uint64_t random) {
    const Duration pause = next();
    return pause / 2 + Duration(random % (static_cast<uint64_t>(pause.count()) + 1));
  }

  void reset() { next_ = first_; }
  void set_longest(Duration longest) { longest_ = longest; }

 private:
  Duration first_;
  Duration longest_;
  Duration next_;
};

}  // namespace dfs
