// Reads the events of the log as events of keys (messages/doors/key_events.h). buckets.md gives the
// reasons.
#pragma once

#include "actors/monitor/rows/rows.h"
#include "messages/cluster/requester.h"
#include "messages/doors/key_events.h"

namespace dfs {

// A mount commits the writes to an open file after 5 s. So a writer that is silent for longer has
// closed the file, or pauses.
inline constexpr int64_t kWriterSilenceMs = 7000;

struct LogEnd {
  LogIndex applied = 0;
  int64_t now_ms = 0;
};

Result<KeyEventPage> read_key_events(Rows& rows, LogEnd end, const ReadKeyEvents& request,
                                     const Requester& who);
// The caller has checked the key of the gateway.
Result<KeyEventPage> read_target_events(Rows& rows, LogEnd end, const ReadTargetEvents& request);

}  // namespace dfs
