// The leader asks mounts for the leases that other clients have met. It breaks a lease that does
// not come back in time, and grants no new ones where clients work together.
//
// All of this is in memory. A new leader learns of a conflict when the other client asks again, and
// then counts its own time.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/ways.h"
#include "broker/backoff.h"
#include "messages/doors/mounts.h"

namespace dfs {

class Recalls {
 public:
  // `has_news` is told of each mount that should hear of a recall.
  Recalls(const Leadership& head, const TreeLeases& leases, Ways& ways, LeaseCounts& counts,
          std::function<void(MountId)> has_news)
      : head_(head),
        leases_(leases),
        ways_(ways),
        counts_(counts),
        has_news_(std::move(has_news)),
        timer_(head.bus) {}

  void stop() { timer_.cancel(); }
  const TreeLeases& leases() const { return leases_; }

  // After a question, on any head: `busy` if it has met a lease and heeds leases.
  Result<void> judge(const GuardedRows& rows, bool heeds = true);
  void recall(const std::vector<LeaseConflict>& conflicts);

  // The mount gets the answer to a renewal. It trusts its leases for a while from before `renewed`.
  void heard(MountId mount, Instant renewed) { heard_[mount] = std::max(heard_[mount], renewed); }
  bool has_untold(MountId mount);
  std::vector<LeaseNews> tell(MountId mount);

  // How long a new lease on the inode must wait; zero: not at all.
  Duration blocked_for(Ino ino, const std::vector<CachedName>& way, LeaseKind kind) const;
  // Drops what no longer counts.
  void tidy();

 private:
  using Key = std::pair<MountId, Ino>;
  struct Mark {
    LogIndex stamp = 0;
    Instant due;
    bool keeps_read = true;
    bool told = false;
  };
  static constexpr Duration kFirstBlock = std::chrono::seconds(10);
  static constexpr Duration kLongestBlock = std::chrono::minutes(10);
  struct Block {
    Instant reads = Instant::min();  // no lease before that
    Instant writes = Instant::min();
    Duration length{};  // of the last block that this inode has caused
    Backoff lengths{kFirstBlock, kLongestBlock};
  };
  Mark* mark_of(const TreeLease& lease);
  void block(const TreeLease& lease, bool reads_too);
  void tick();
  void break_leases(MountId mount);

  const Leadership& head_;
  const TreeLeases& leases_;
  Ways& ways_;
  LeaseCounts& counts_;
  const std::function<void(MountId)> has_news_;
  std::map<Key, Mark> marks_;
  std::map<MountId, Instant> heard_;
  std::set<MountId> breaking_;
  std::map<Ino, Block> blocks_;    // of leases on the inode
  std::map<Ino, Instant> pauses_;  // of leases at and below the inode
  Instant ticked_;
  JobTimer timer_;
};

}  // namespace dfs
