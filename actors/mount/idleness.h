// A mount is idle when it has had no open file and no request for one `mount-lease`. It then renews
// its session less often, so that many idle mounts cost the leader little.
#pragma once

#include <cstdint>
#include <utility>

#include "broker/bus.h"

namespace dfs::mount {

class Idleness {
 public:
  explicit Idleness(Instant now) : worked_(now) {}

  // With each tick. `requests` counts those to the heads. True if the mount has work again while
  // its renewal is a slow one.
  bool wakes(Instant now, uint64_t requests, bool has_open_files) {
    if (std::exchange(requests_, requests) == requests && !has_open_files) return false;
    worked_ = now;
    return std::exchange(is_slow_, false);
  }

  // True if this renewal may be a slow one.
  bool begin_renewal(Instant now) {
    is_slow_ = now - worked_ >= session_lease_;
    was_slow_ = was_slow_ || is_slow_;
    return is_slow_;
  }
  void renewed(Duration session_lease) {
    session_lease_ = session_lease;
    was_slow_ = is_slow_;
  }
  // The next answer of the heads may come later than usual, although all is well.
  bool delays_answer() const { return was_slow_; }

 private:
  Instant worked_;
  uint64_t requests_ = 0;
  Duration session_lease_ = Duration::max();  // until the heads have told it
  bool is_slow_ = false;
  bool was_slow_ = false;
};

}  // namespace dfs::mount
