// The rules for events that buckets had earlier. An event follows the rules of its own time, also
// if its target gets it days later, or if the bucket is gone by then.
#pragma once

#include <string>

#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// This command changes the document "notification" at this path.
Result<void> keep_former_rules(VersionedRows& rows, const std::string& bucket);
// Erases some of those that ended before this entry.
Result<void> forget_former_rules(VersionedRows& rows, LogIndex before);

struct RulesOfThen {
  std::string document;  // empty: the bucket had none
  LogIndex ended = UINT64_MAX;
};
// As they were after this log entry.
Result<RulesOfThen> rules_after(Rows& rows, const std::string& bucket, LogIndex entry);

}  // namespace dfs
