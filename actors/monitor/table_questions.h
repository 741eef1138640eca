// The questions that need more than the rows of now: a moment of the past, the map, keys or grants.
// None of them uses the memory of a leader, so a follower can answer them.
#pragma once

#include "actors/monitor/member_relay.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/secrets/grants.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "actors/monitor/tree/ways.h"
#include "messages/doors/activity.h"
#include "messages/doors/bucket_owners.h"
#include "messages/doors/key_events.h"
#include "messages/doors/moments.h"
#include "messages/doors/name_changes.h"
#include "messages/doors/past.h"
#include "messages/events.h"
#include "messages/links.h"
#include "messages/snapshots.h"

namespace dfs {

class TableQuestions {
 public:
  TableQuestions(const Replica& replica, const ClusterView& cluster, Ways& ways, Grants& grants,
                 const PoolKeys& pool_keys, MemberRelay& relay, Duration lifecycle_day)
      : replica_(replica),
        cluster_(cluster),
        ways_(ways),
        grants_(grants),
        pool_keys_(pool_keys),
        relay_(relay),
        lifecycle_day_(lifecycle_day) {}

  Result<StatReply> stat(Rows& rows, const Stat& request, const Requester& who);
  Result<ListReply> list(Rows& rows, const List& request, const Requester& who);
  Result<ResolvePathReply> resolve_path(Rows& rows, const ResolvePath& request,
                                        const Requester& who);
  Result<XattrList> get_xattrs(Rows& rows, const GetXattrs& request, const Requester& who);
  Result<HistoryList> history(Rows& rows, const GetHistory& request, const Requester& who);
  Result<OpenFileReply> open_file(Rows& rows, const OpenFile& request, const Requester& who);
  Result<SliceList> read_slices(Rows& rows, const ReadSlices& request, const Requester& who);
  Result<SmallFileList> read_small_files(Rows& rows, const ReadSmallFiles& request,
                                         const Requester& who);
  Result<MomentChecked> check_moment(Rows& rows, const CheckMoment& request, const Requester& who);
  Result<PastOpened> open_past(Rows& rows, const OpenPast& request, const Requester& who);
  Result<SnapshotsFound> find_snapshots(Rows& rows, const FindSnapshots& request,
                                        const Requester& who);
  Result<StatReply> look_up_past(Rows& rows, const LookUpPast& request, const Requester& who);
  Result<ListReply> list_past(Rows& rows, const ListPast& request, const Requester& who);
  Result<XattrList> read_past_xattrs(Rows& rows, const ReadPastXattrs& request,
                                     const Requester& who);
  Result<SliceList> read_past_slices(Rows& rows, const ReadPastSlices& request,
                                     const Requester& who);
  Result<BucketView> get_bucket(Rows& rows, const GetBucket& request, const Requester& who);
  Result<KeyView> open_key(Rows& rows, const OpenKey& request, const Requester& who);
  Result<ExpiryPreview> preview_expiry(Rows& rows, const PreviewExpiry& request,
                                       const Requester& who);
  Result<SnapshotList> list_snapshots(Rows& rows, const ListSnapshots& request,
                                      const Requester& who);
  Result<ReadEventsReply> read_events(Rows& rows, const ReadEvents& request, const Requester& who);
  Result<ReadEventsReply> read_changes(Rows& rows, const ReadChanges& request,
                                       const Requester& who);
  Result<NameChanges> read_name_changes(Rows& rows, const ReadNameChanges& request,
                                        const Requester& who);
  Result<ActivityPage> read_activity(Rows& rows, const ReadActivity& request, const Requester& who);
  Result<KeyEventPage> read_key_events(Rows& rows, const ReadKeyEvents& request,
                                       const Requester& who);
  Result<FindEntryReply> find_entry(Rows& rows, const FindEntry& request, const Requester& who);
  Result<ClusterMap> get_map(Rows& rows, const GetMap& request, const Requester& who);

 private:
  Result<SliceList> slices_for(Rows& rows, const ReadSlices& request, const Requester& who);
  Result<void> open_sliced(Rows& rows, const OpenFile& request, const Requester& who,
                           OpenFileReply& reply);
  void grant_reading(SliceList& slices, const Requester& who);

  const Replica& replica_;
  const ClusterView& cluster_;
  Ways& ways_;
  Grants& grants_;
  const PoolKeys& pool_keys_;
  MemberRelay& relay_;
  const Duration lifecycle_day_;
  DecodedRows decoded_;
};

}  // namespace dfs
