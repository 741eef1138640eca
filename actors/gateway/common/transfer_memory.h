// Memory of transfers, so that any number of them together stay within bounds.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "broker/task.h"

namespace dfs::gateway {

class TransferMemory {
 public:
  explicit TransferMemory(int64_t bytes) : bytes_(bytes), free_(bytes) {}

  // Shares that exist keep their bytes.
  void resize(int64_t bytes) { free_ += bytes - std::exchange(bytes_, bytes); }

  // What a transfer has until it ends.
  class Share {
   public:
    Share(TransferMemory& memory, int64_t bytes) : memory_(memory), bytes_(bytes) {
      memory_.free_ -= bytes;
    }
    ~Share() {
      memory_.free_ += bytes_;
      ++memory_.ended_;
      memory_.changed_.notify();
    }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;
    int64_t bytes() const { return bytes_; }

   private:
    TransferMemory& memory_;
    const int64_t bytes_;
  };

  // A quarter of what is free, between `least` and `most`. While less than `least` is, this waits
  // as long as others end. A transfer that is alone never waits. When none has for kPatience it
  // goes on all the same: those who are slow do not use what they have.
  Task<std::shared_ptr<Share>> take(Bus& bus, int64_t least, int64_t most) {
    struct Alarm {
      Bus& bus;
      Bus::TimerId timer = 0;
      ~Alarm() { bus.cancel(timer); }
    } alarm{bus};
    uint64_t seen = ended_;
    Instant end = bus.now() + kPatience;
    while (free_ < least && free_ < bytes_ && bus.now() < end) {
      bus.cancel(alarm.timer);
      alarm.timer = bus.after(end - bus.now(), [this] { changed_.notify(); });
      DFS_AWAIT(changed_.wait());
      if (std::exchange(seen, ended_) != ended_) end = bus.now() + kPatience;
    }
    if (free_ < least && free_ < bytes_) starved_until_ = bus.now() + 2 * kPatience;
    co_return std::make_shared<Share>(*this, std::clamp(free_ / 4, least, most));
  }

  // A transfer has waited in vain a moment ago.
  bool is_starved(Instant now) const { return now < starved_until_; }

  static constexpr Duration kPatience = std::chrono::seconds(15);

 private:
  int64_t bytes_;
  int64_t free_;        // below 0 when somebody waited for too long
  uint64_t ended_ = 0;  // shares that were given back
  Instant starved_until_ = Instant::min();
  Signal changed_;
};

}  // namespace dfs::gateway
