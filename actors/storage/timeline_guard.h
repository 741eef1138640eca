// A node whose only head has lost its timeline keeps out of the living cluster for a while. That
// cluster would delete the blocks which the head still wants to rescue, and may have given their
// numbers to other bytes (actors/monitor/rescue.md). Pure.
#pragma once

#include <algorithm>
#include <utility>

#include "broker/bus.h"
#include "messages/cluster/archive.h"

namespace dfs::storage {

class TimelineGuard {
 public:
  // An only voter that is silent for so long has gone, or has other voters now.
  static constexpr Duration kVoterSilent = std::chrono::seconds(3);
  static constexpr Duration kRescuerSilent = std::chrono::seconds(60);

  // At the start, a head that runs needs a moment to be heard.
  void begin(Instant now) { voter_until_ = now + kVoterSilent / 2; }

  // Whether the node may go by the mark `heard`. `own` is the one that it has gone by so far.
  bool admits(const HeadsMark& heard, const HeadsMark& own, Instant now) {
    const bool is_own_voter = own.only_voter != 0 && heard.only_voter == own.only_voter &&
                              heard.incarnation == own.incarnation;
    if (heard.lost) {
      if (is_own_voter) held_until_ = now + kRescuerSilent;
      return false;
    }
    if (own.has_outgrown(heard)) return false;
    if (heard.has_outgrown(own)) {
      // The head that ends a rebuild or a restore was an only voter itself.
      const Instant of_last = heard.reign == last_reign_ ? Instant::min() : last_until_;
      held_until_ = std::max({held_until_, voter_until_, of_last});
    } else if (heard.only_voter != 0) {
      if (std::exchange(last_reign_, heard.reign) != heard.reign) {
        voter_until_ = std::max(voter_until_, last_until_);
      }
      last_until_ = now + kVoterSilent;
    }
    return !holds(now);
  }

  // The node serves only the rescue. It sends no heartbeat, and deletes nothing by itself.
  bool holds(Instant now) const { return now < held_until_; }
  void release() { held_until_ = voter_until_ = last_until_ = Instant::min(); }

 private:
  uint64_t last_reign_ = 0;  // of the only voter that was heard last
  Instant last_until_ = Instant::min();
  Instant voter_until_ = Instant::min();  // for all others
  Instant held_until_ = Instant::min();
};

}  // namespace dfs::storage
