// Calls the webhook while no head leads. The log takes nothing then, so the heads that are left
// agree directly: each raises a flag, asks the others, and calls only if it sees no other flag.
//
// The head that has called owes the next leader a note, or the webhook would never hear that the
// cluster is back. A file keeps that debt over a restart.
#pragma once

#include <set>
#include <string>

#include "actors/disk.h"
#include "actors/monitor/health/health_news.h"
#include "broker/backoff.h"
#include "messages/cluster/health.h"

namespace dfs {

class OutageAlarm {
 public:
  // `rows` are those of the lock actor.
  OutageAlarm(const Leadership& head, Disk& disk, Table& rows)
      : head_(head), disk_(disk), rows_(rows) {}

  void begin();
  void stop() { scope_.clear(); }
  void tick(Duration step);
  void on(const Envelope& envelope, const GetHeadAlarm& request);

 private:
  std::string debt_file() const { return head_.settings.directory + "/outage-told"; }
  HeadAlarm own_alarm() const;
  HealthNews news(const std::set<MemberId>& in_contact) const;
  Task<void> raise();
  Task<void> note_outage();

  const Leadership& head_;
  Disk& disk_;
  Table& rows_;
  Duration leaderless_ = {};
  Backoff pauses_{std::chrono::seconds(1), std::chrono::seconds(30)};
  bool calling_ = false;
  bool called_ = false;  // by this head or another, in the present outage
  bool owes_ = false;
  TaskScope scope_;  // last: its one flow uses all of the above
};

}  // namespace dfs
