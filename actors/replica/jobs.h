// Blocking work and timers of an object that may go away first: nothing is called back then.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "broker/bus.h"

namespace dfs {

class Jobs {
 public:
  explicit Jobs(Bus& bus) : bus_(bus) {}

  // From now on `owner` lives until each callback has returned, even if the callback gives it up.
  void hold(std::weak_ptr<void> owner) { owner_ = std::move(owner); }

  // A pool that is full for a moment delays; what has to be done is done.
  void run(std::function<void()> work, std::function<void()> done) {
    if (bus_.run(work, guarded(done))) return;
    after(kPoolRetry, [this, work = std::move(work), done = std::move(done)] { run(work, done); });
  }

  Bus::TimerId after(Duration delay, std::function<void()> fire) {
    return bus_.after(delay, guarded(std::move(fire)));
  }

  // From now on nothing is called back.
  void stop() { alive_.reset(); }

 private:
  static constexpr Duration kPoolRetry = std::chrono::milliseconds(1);

  std::function<void()> guarded(std::function<void()> call) const {
    return [alive = std::weak_ptr<char>(alive_), owner = owner_, call = std::move(call)] {
      const auto held = owner.lock();
      if (!alive.expired()) call();
    };
  }

  Bus& bus_;
  std::weak_ptr<void> owner_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace dfs
