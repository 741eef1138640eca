// How the leader feeds members that are far behind: with entries from its disk, or with a snapshot.
#pragma once

#include <map>

#include "actors/replica/snapshot_source.h"
#include "actors/replica/table_health.h"

namespace dfs {

class CatchUp {
 public:
  CatchUp(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
          const Installation& installation, const TableHealth& health, SnapshotSource& source)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        health_(health),
        source_(source) {}

  // Reads the entries that members lack and memory no longer holds.
  void start_fetches();
  void offer_snapshots();
  // Notes how far the members have come that got an offer. Returns whether one needs no more help.
  bool follow();
  // The first entry that those of them need that make progress; UINT64_MAX if there are none.
  LogIndex log_needed_from() const;

 private:
  struct Behind {
    LogIndex has = 0;  // or will have, by the snapshot
    raft::Time moved{};
  };

  void begin(MemberId member, LogIndex after);

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  const Installation& installation_;
  const TableHealth& health_;
  SnapshotSource& source_;
  std::map<MemberId, Behind> behind_;  // members that got an offer, until they lack little
};

}  // namespace dfs
