// What the leading head last said of this server: whether another one may stop. The thread of the
// node writes it, and that of the gateway reads it for /health/settled.
#pragma once

#include <mutex>
#include <string>

#include "broker/bus.h"

namespace dfs::cli {

class Settledness {
 public:
  static constexpr Duration kLasts = std::chrono::seconds(5);

  void hear(std::string lack) {
    const std::lock_guard lock(guard_);
    lack_ = std::move(lack);
    until_ = steady_now() + kLasts;
  }
  void see_doors(const Result<void>& opened) {
    const std::lock_guard lock(guard_);
    closed_door_ = opened ? "" : opened.error().text;
  }
  std::string closed_door() const {
    const std::lock_guard lock(guard_);
    return closed_door_;
  }
  // Empty: the server has settled.
  std::string lack() const {
    const std::lock_guard lock(guard_);
    if (!closed_door_.empty()) return "one of its doors is closed; its log says why";
    return steady_now() < until_ ? lack_ : "its node has not heard from the leading head";
  }

 private:
  mutable std::mutex guard_;
  std::string lack_;
  std::string closed_door_;  // why it does not open
  Instant until_ = Instant::min();
};

}  // namespace dfs::cli
