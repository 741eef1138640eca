// Memory of transfers, so that any number of them together stay within bounds.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "broker/task.h"
#include "messages/fair_share.h"

namespace dfs::gateway {

class TransferMemory {
 public:
  explicit TransferMemory(int64_t bytes) : bytes_(bytes), free_(bytes) {}

  // Shares that exist keep their bytes.
  void resize(int64_t bytes) { free_ += bytes - std::exchange(bytes_, bytes); }

  // What a transfer has until it ends.
  class Share {
   public:
    Share(TransferMemory& memory, int64_t bytes, const std::string& party = {},
          bool of_reserve = false)
        : memory_(memory),
          bytes_(bytes),
          of_reserve_(of_reserve),
          seat_(memory.parties_.count(party, static_cast<uint64_t>(bytes))) {
      if (of_reserve_) {
        memory_.lent_ += bytes_;
      } else {
        memory_.free_ -= bytes_;
      }
    }
    ~Share() {
      seat_.reset();
      if (of_reserve_) {
        memory_.lent_ -= bytes_;
      } else {
        memory_.free_ += bytes_;
        ++memory_.ended_;
      }
      memory_.changed_.notify();
    }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;
    int64_t bytes() const { return bytes_; }

   private:
    TransferMemory& memory_;
    const int64_t bytes_;
    const bool of_reserve_;
    FairShares::Seat seat_;
  };

  // A quarter of what is free, between `least` and `most`. While less than `least` is, this waits
  // as long as others end. A transfer that is alone never waits. When none has for kPatience it
  // goes on all the same: those who are slow do not use what they have.
  // A party that has little does not wait for the others. It gets `least` from a reserve.
  Task<std::shared_ptr<Share>> take(Bus& bus, std::string party, int64_t least, int64_t most) {
    struct Alarm {
      Bus& bus;
      Bus::TimerId timer = 0;
      ~Alarm() { bus.cancel(timer); }
    } alarm{bus};
    uint64_t seen = ended_;
    Instant end = bus.now() + kPatience;
    while (free_ < least && free_ < bytes_ && bus.now() < end) {
      if (may_use_reserve(party, least))
        co_return std::make_shared<Share>(*this, least, party, true);
      bus.cancel(alarm.timer);
      alarm.timer = bus.after(end - bus.now(), [this] { changed_.notify(); });
      DFS_AWAIT(changed_.wait());
      if (std::exchange(seen, ended_) != ended_) end = bus.now() + kPatience;
    }
    if (free_ < least && free_ < bytes_) starved_until_ = bus.now() + 2 * kPatience;
    co_return std::make_shared<Share>(*this, std::clamp(free_ / 4, least, most), party);
  }

  // A transfer has waited in vain a moment ago.
  bool is_starved(Instant now) const { return now < starved_until_; }

  static constexpr Duration kPatience = std::chrono::seconds(15);

 private:
  // The reserve is as large as the memory. Its second half is for parties that have nothing.
  bool may_use_reserve(const std::string& party, int64_t wanted) const {
    const auto own = static_cast<int64_t>(parties_.of(party));
    return own == 0 ? lent_ < bytes_ : own + wanted <= bytes_ / 4 && lent_ < bytes_ / 2;
  }

  FairShares parties_;
  int64_t lent_ = 0;  // of the reserve
  int64_t bytes_;
  int64_t free_;        // below 0 when somebody waited for too long
  uint64_t ended_ = 0;  // shares that were given back
  Instant starved_until_ = Instant::min();
  Signal changed_;
};

}  // namespace dfs::gateway
