// Pauses between the attempts of a retry loop. Each pause is longer than the one before, up to a
// limit.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/bus.h"

namespace dfs {

class Backoff {
 public:
  // Each pause grows by its own length divided by `divisor`. So by default it doubles.
  constexpr Backoff(Duration first, Duration longest, int divisor = 1)
      : first_(first), longest_(longest), next_(first), divisor_(divisor) {}

  // What next() will return.
  Duration peek() const { return std::min(next_, longest_); }
  Duration next() {
    const Duration pause = peek();
    const Duration base = std::min(pause, Duration::max() / 2);
    next_ = base + base / divisor_;
    return pause;
  }
  // For a failure that asks for a longer pause. The later pauses grow from there.
  Duration next_at_least(Duration least) {
    next_ = std::max(next_, least);
    return next();
  }
  // 0.5 to 1.5 times next(), so that clients that failed together do not return together.
  Duration next_with_jitter(uint64_t random) {
    const Duration pause = next();
    return pause / 2 + Duration(random % (static_cast<uint64_t>(pause.count()) + 1));
  }

  void skip(uint32_t pauses) {
    for (; pauses > 0; --pauses) next();
  }
  void reset() { next_ = first_; }
  void set_longest(Duration longest) { longest_ = longest; }

 private:
  Duration first_;
  Duration longest_;
  Duration next_;
  int divisor_;
};

}  // namespace dfs
