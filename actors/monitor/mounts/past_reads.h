// The questions of mounts about the past (messages/doors/past.h).
#pragma once

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/tree/tree.h"
#include "messages/doors/past.h"
#include "messages/key_wrap.h"

namespace dfs {

// One question. `who` acts for its caller already.
class PastReads {
 public:
  // `last`: the last entry that the table has seen.
  PastReads(Rows& rows, LogIndex last, const Requester& who)
      : rows_(rows), last_(last), who_(who) {}

  // `last_ms`: the time of that entry.
  Result<PastOpened> open(const OpenPast& request, int64_t last_ms);
  Result<SnapshotsFound> find_snapshots(const FindSnapshots& request);
  Result<StatReply> look_up(const LookUpPast& request);
  Result<ListReply> list(const ListPast& request);
  Result<XattrList> read_xattrs(const ReadPastXattrs& request);
  // The objects of the answer have no grants yet.
  Result<SliceList> read_slices(const ReadPastSlices& request, const ClusterView& cluster,
                                const Unwrap& unwrap);

 private:
  // Calls `answer(then, found)` with the rows and the inode of that moment.
  template <class Answer>
  auto answer_about(const PastPlace& place, const Answer& answer);
  Result<Found> find_below_top(Rows& then, const PastPlace& place);
  Result<Found> climb_to_top(Rows& then, const PastPlace& place, Ino top);
  Result<std::vector<LogIndex>> candidates(const FindSnapshots& request, const std::string& path);
  Result<void> check_shown(Rows& then, const PastPlace& place, Ino directory);

  // The directory whose snapshots a caller seeks.
  struct Sought {
    std::string path;
    Requester caller;           // without the power of its mount
    size_t first_checked = 0;   // the depth from which the rights of the way count
    bool is_shared = false;     // its mount serves other users too
    std::vector<Ino> way = {};  // of now; only for the local root
  };
  struct Reached {
    FoundSnapshot snapshot;
    bool passes = true;
  };
  Result<Sought> sought_by(const FindSnapshots& request);
  // Nothing if the snapshot shows no directory there.
  Result<std::optional<Reached>> reach(LogIndex snapshot, const Sought& sought);

  Rows& rows_;
  const LogIndex last_;
  const Requester& who_;
};

}  // namespace dfs
