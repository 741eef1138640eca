// The requests of a rescue that need more than their row (rescue.md).
#pragma once

#include "actors/monitor/recovery_guard.h"
#include "actors/monitor/rescue/operations.h"
#include "actors/monitor/rescue/rescuer.h"
#include "messages/cluster/lost_sessions.h"

namespace dfs {

class RescueRequests {
 public:
  RescueRequests(const Leadership& head, Grants& grants, RecoveryGuard& guard,
                 rescue::Rescuer& rescuer)
      : head_(head), grants_(grants), guard_(guard), rescuer_(rescuer) {}

  // A head that the cluster has left behind takes these two as well.
  static bool tells_fate(Type type) { return type == CallHead::kType || type == RetireHead::kType; }
  void on(const Envelope& envelope, const CallHead& call);
  void on(const Envelope& envelope, const RetireHead& request);

  void on(const Envelope& envelope, const EndLostSessions& request);
  Result<RescueCompared> compare(Rows& rows, const CompareRescue& request, const Requester& who);

 private:
  const Leadership& head_;
  Grants& grants_;
  RecoveryGuard& guard_;
  rescue::Rescuer& rescuer_;
};

}  // namespace dfs
