#include "actors/replica/milestones.h"

#include <ranges>

namespace dfs {

namespace {

constexpr int64_t kMilestoneMs = 600'000;

std::string milestone_key(LogIndex index) {
  std::string key(kMilestoneKey);
  append_u64(key, index);
  return key;
}

Result<Milestone> milestone_under(Table& table, std::string_view key) {
  DFS_VALUE(const auto row, table.get(key));
  return row ? decode<Milestone>(*row) : Milestone();
}

Result<uint32_t> level_after(Table& table, const LogEntry& entry) {
  std::optional<std::string> members = entry.body;
  if (entry.type != Type::ChangeMembers) {
    DFS_VALUE(members, table.get(kMembersKey));
  }
  DFS_VALUE(const auto decoded, members ? decode<ChangeMembers>(*members) : ChangeMembers());
  return decoded.level;
}

}  // namespace

Result<Milestone> add_milestone(Table& table, const LogEntry& entry, const AppliedRow& before,
                                const AppliedRow& after, Batch& batch) {
  const bool is_due = after.term != before.term || entry.type == Type::ChangeMembers ||
                      after.time_ms / kMilestoneMs != before.time_ms / kMilestoneMs;
  if (!is_due) return Milestone();
  DFS_VALUE(const uint32_t level, level_after(table, entry));
  if (level < kSafeDefaultsLevel) return Milestone();
  const Milestone milestone{after.index, after.term, after.time_ms, after.hash, before.index};
  batch.put(milestone_key(after.index), encode(milestone));
  batch.put(std::string(kMilestoneKey), encode(milestone));
  return milestone;
}

Result<Milestone> last_milestone(Table& table) {
  return milestone_under(table, kMilestoneKey);
}

Result<std::vector<Milestone>> milestones_after(Table& table, LogIndex after, size_t limit) {
  std::vector<std::string> rows;
  DFS_CHECK(table.scan(milestone_key(after + 1), after_prefix(kMilestoneKey),
                       [&](std::string_view, std::string_view value) {
                         rows.emplace_back(value);
                         return rows.size() < limit;
                       }));
  std::vector<Milestone> found;
  for (const std::string& row : rows) {
    DFS_VALUE(found.emplace_back(), decode<Milestone>(row));
  }
  return found;
}

// With the entries of this table, the member would have made the next milestone too.
Result<bool> has_other_entries(Table& table, const Milestone& last, LogIndex applied) {
  DFS_VALUE(const Milestone own, milestone_under(table, milestone_key(last.index)));
  if (!own.is_same_entry(last)) return true;
  DFS_VALUE(const std::vector<Milestone> next, milestones_after(table, last.index, 1));
  return !next.empty() && next.front().previous < applied;
}

Result<Milestone> last_common_milestone(Table& table, std::span<const Milestone> theirs) {
  for (const Milestone& each : std::views::reverse(theirs)) {
    DFS_VALUE(const Milestone own, milestone_under(table, milestone_key(each.index)));
    if (own == each) return own;
  }
  return Milestone();
}

}  // namespace dfs
