// The leases of mount sessions. The leader ends a session that is silent.
#pragma once

#include <map>
#include <set>

#include "actors/common/leases.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/leader/recalls.h"
#include "messages/doors/mounts.h"

namespace dfs {

class MountLeases {
 public:
  using AskRoom = std::function<Result<RoomReply>(Rows&, const GetRoom&, const Requester&)>;
  using CheckQueue = std::function<Result<void>(Ino directory)>;
  MountLeases(const Leadership& head, Recalls& recalls, AskRoom ask_room, CheckQueue check_queue)
      : head_(head),
        recalls_(recalls),
        ask_room_(std::move(ask_room)),
        check_queue_(std::move(check_queue)),
        timer_(head.bus) {}

  void begin() { tick(); }
  void stop() { timer_.cancel(); }
  void refuse_waiting(const Error& error);

  // Linearizable like any read: a leader that was deposed without its knowledge renews nothing.
  // The answer may wait for a recall.
  void renew(const Envelope& envelope, const RenewMount& request, const Requester& who);
  void answer_renewal(MountId mount);  // if one waits
  void applied(const Command& command);
  // This leader has led for so long that each living mount has renewed its lease.
  bool all_have_told() const { return leases_.complete(); }

 private:
  struct Renewal {
    Envelope envelope;
    RenewMount request;
    Requester who;
    Instant arrived;
    Instant renewed;  // the mount may trust its leases from then on
  };
  struct WaitingRenewal {
    explicit WaitingRenewal(Bus& bus) : timer(bus) {}
    Renewal renewal;
    JobTimer timer;
  };
  void take(Renewal renewal);
  void end_wait(MountId mount);
  void answer(const Renewal& renewal);
  Result<RenewMountReply> news_of(Rows& rows, const Renewal& renewal);
  void recall_allowances_without_room(MountId mount);
  void tick();

  const Leadership& head_;
  Recalls& recalls_;
  const AskRoom ask_room_;
  const CheckQueue check_queue_;
  Leases<MountId> leases_;
  std::set<MountId> expiring_;  // ExpireMount is on its way into the log
  std::map<MountId, WaitingRenewal> waiting_;
  JobTimer timer_;
};

}  // namespace dfs
