// Whether the files of a moment are all of that moment (messages/doors/moments.h).
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/moments.h"

namespace dfs {

struct PresentOfLog {
  LogIndex last = 0;  // the last entry that the table has seen
  int64_t now_ms = 0;
};

// It reads at most one page of events.
Result<MomentChecked> check_moment(Rows& rows, const CheckMoment& request, PresentOfLog log,
                                   const Requester& who);
Result<VersionsFinished> finish_versions(VersionedRows& rows, const FinishAllVersions& request);

}  // namespace dfs
