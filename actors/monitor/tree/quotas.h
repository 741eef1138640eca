// Quotas: how much there may be below a directory, or of a user. Only what has a quota is counted,
// with every command that changes a file's size, owner or directory, and in the same batch: the
// operations themselves know nothing of it.
//
// A quota for what is there already begins with the log entry that sets it. What was there then is
// counted step by step, as one looks at the past; what changes meanwhile is added as it happens. A
// removed tree is counted until its rows are pruned. A directory that is not empty does not move
// between quotas, for to know how much moves would mean to go through all of it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/monitor/tree/tree.h"

namespace dfs {

struct Usage {
  int64_t bytes = 0;
  int64_t files = 0;
  bool operator==(const Usage&) const = default;
};
Usage usage_of(const InodeRow& inode);
// Of former versions, by their bucket and their owner (version_use.h).
using VersionUse = std::map<std::pair<Ino, uint32_t>, Usage>;

// An inode before and after a command.
struct InodeChange {
  Ino ino = 0;
  std::optional<InodeRow> before;
  std::optional<InodeRow> after;
  LogIndex ended = 0;           // of one that was pruned: OrphanRow::ended
  std::vector<Ino> counted_in;  // of one that was pruned: OrphanRow::quotas
  bool is_pruned = false;
};
// Counts them. `over_quota` when something grows beyond its limit, `invalid` when a tree would move
// between quotas.
Result<void> charge_quotas(VersionedRows& rows, const std::vector<InodeChange>& changes,
                           const VersionUse& versions, const QuotaCredit& credit);

// Charges one quota, unless it was set after the log entry `since`.
Result<void> charge_quota(VersionedRows& rows, const std::string& key, LogIndex since, Usage more,
                          bool enforced);

Result<bool> any_quota(Rows& rows);
// The directories whose quotas hold for what is in `directory`, the nearest first.
Result<std::vector<Ino>> quotas_above(Rows& rows, Ino directory);
// `over_quota` when there is no room for so much more of `uid` in `directory`.
Result<void> check_room(Rows& rows, Ino directory, uint32_t uid, Usage more);
// Quotas go with their directories, and so do the paths they are known by.
Result<void> rename_quotas(VersionedRows& rows, const std::string& from, const std::string& to);
// The key of the quota that an UncountedRow with this key belongs to.
std::string quota_of_uncounted(std::string_view key);
// From when on history is needed to count what was there; INT64_MAX: nothing is being counted.
Result<int64_t> counted_since(Rows& rows);

}  // namespace dfs
