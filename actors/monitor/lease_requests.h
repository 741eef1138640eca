// The requests of mounts that ask for a lease. The leader takes the wish out where it has just
// recalled one, because only its memory knows that.
#pragma once

#include <optional>

#include "actors/monitor/commit_requests.h"
#include "messages/doors/inodes.h"
#include "messages/doors/leases.h"
#include "messages/doors/mounts.h"

namespace dfs {

class LeaseRequests {
 public:
  LeaseRequests(const Leadership& head, std::optional<Reign>& reign, const Authority& authority,
                const TreeLeases& leases, CommitRequests& commits)
      : head_(head), reign_(reign), authority_(authority), leases_(leases), commits_(commits) {}

  void on(const Envelope& envelope, const RenewMount& request);
  void on(const Envelope& envelope, const TakeLease& request);
  void on(const Envelope& envelope, const MakeInode& request);
  void on(const Envelope& envelope, const SetFileLock& request);
  Result<LeaseList> list_leases(Rows& rows, const ListLeases& request, const Requester& who) const;

  Result<void> check_room_for_queue(Ino directory);

 private:
  const Leadership& head_;
  std::optional<Reign>& reign_;
  const Authority& authority_;
  const TreeLeases& leases_;
  CommitRequests& commits_;
};

}  // namespace dfs
