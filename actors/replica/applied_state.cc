#include "actors/replica/applied_state.h"

#include <memory>

#include "actors/replica/milestones.h"

namespace dfs {

Result<void> AppliedState::load() {
  preparation_.forget();
  const auto row = tools_.table.get(kAppliedKey);
  if (!row) return row.error();
  row_ = AppliedRow();
  if (*row) {
    auto decoded = decode<AppliedRow>(**row);
    if (!decoded) return {Code::corrupt, "the table's applied index does not decode"};
    row_ = *decoded;
  }
  const auto members_row = tools_.table.get(kMembersKey);
  if (!members_row) return members_row.error();
  members_ = ChangeMembers();
  if (*members_row) {
    auto decoded = decode<ChangeMembers>(**members_row);
    if (!decoded) return {Code::corrupt, "the table's row of the members does not decode"};
    members_ = std::move(*decoded);
  }
  members_log_ = {{row_.index, members_}};
  flushed_to_ = row_.index;
  DFS_VALUE(milestone_, last_milestone(tools_.table));
  DFS_VALUE(const auto given_up, tools_.table.get(kGivenUpKey));
  given_up_ = given_up.value_or("");
  return replies_.load(tools_.table);
}

void AppliedState::assume(const AppliedRow& row, const ChangeMembers& members) {
  row_ = row;
  milestone_ = {};
  members_ = members;
}

void AppliedState::start_with(const AppliedRow& row, const ChangeMembers& members) {
  assume(row, members);
  members_log_ = {{row_.index, members_}};
  flushed_to_ = row_.index;
}

void AppliedState::prepare(const LogEntry& entry) {
  DFS_ASSERT(entry.index == index() + 1);
  if (preparation_.wants(entry)) preparation_.prepare(entry, tools_.table);
}

void AppliedState::change_members(const LogEntry& entry, LogIndex needed) {
  auto changed = decode<ChangeMembers>(entry.body);
  DFS_ASSERT(changed.ok());  // the core refuses others
  members_ = std::move(*changed);
  members_log_.emplace_back(entry.index, members_);
  while (members_log_.size() > 1 && members_log_[1].first <= needed) members_log_.pop_front();
  copy_members();
}

std::optional<ChangeMembers> AppliedState::members_after(LogIndex index) const {
  for (auto known = members_log_.rbegin(); known != members_log_.rend(); ++known) {
    if (known->first <= index) return known->second;
  }
  return std::nullopt;
}

// In the queue of the log: so the copy is written before the log forgets the entry.
void AppliedState::copy_members() {
  if (!tools_.settings.starts_without_table || members_.members.empty()) return;
  members_copied_ = true;
  auto outcome = std::make_shared<Result<void>>();
  tools_.log.run([outcome, &disk = tools_.disk, directory = tools_.settings.directory,
                  copy = MembersCopy{row_.index, members_}](
                     LogStore&) { *outcome = write_members_copy(disk, directory, copy); },
                 [this, outcome] {
                   if (!*outcome) members_copied_ = false;
                   seat_.running() ? tools_.loop.pump() : tools_.loop.close_when_idle();
                 });
}

}  // namespace dfs
