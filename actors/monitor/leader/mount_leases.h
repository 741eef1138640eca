// The leases of mount sessions. The leader ends a session that is silent, and clears up after it.
#pragma once

#include "actors/leases.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/leader/sweep.h"
#include "messages/doors/mounts.h"

namespace dfs {

class MountLeases {
 public:
  explicit MountLeases(const Leadership& head)
      : head_(head), timer_(head.bus), sweep_(head, [this] { sweep(); }) {}

  void begin() { tick(); }
  void stop();

  // Linearizable like any read: a leader that was deposed without its knowledge renews nothing.
  Result<RenewMountReply> renew(Rows& rows, const RenewMount& request, const Requester& who);
  void applied(const Command& command);
  // This leader has led for so long that each living mount has renewed its lease.
  bool all_have_told() const { return leases_.complete(); }

 private:
  void tick();
  void sweep();

  const Leadership& head_;
  Leases<MountId> leases_;
  JobTimer timer_;
  Sweep sweep_;
};

}  // namespace dfs
