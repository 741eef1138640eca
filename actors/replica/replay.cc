#include "actors/replica/replay.h"

namespace dfs {

Replay::Replay(std::shared_ptr<Table> table, const MakeMachine& make,
               const ReplicaSettings& settings)
    : table_(std::move(table)),
      machine_(make(*table_)),
      replies_(settings.replies_max, settings.reply_ms_max) {}

Result<void> Replay::load() {
  DFS_VALUE(const auto row, table_->get(kAppliedKey));
  DFS_VALUE(applied_, row ? decode<AppliedRow>(*row) : AppliedRow());
  DFS_CHECK(replies_.load(*table_));
  return machine_->loaded(*table_);
}

Result<ChangeMembers> Replay::members() {
  DFS_VALUE(const auto row, table_->get(kMembersKey));
  return row ? decode<ChangeMembers>(*row) : ChangeMembers();
}

Result<void> Replay::apply(const LogEntries& entries) {
  for (const auto& entry : entries) {
    if (entry->index <= applied_.index) continue;
    if (entry->index != applied_.index + 1) {
      return {Code::conflict, "log entry " + std::to_string(applied_.index + 1) + " is missing"};
    }
    DFS_CHECK(apply_one(*entry));
  }
  return {};
}

Result<void> Replay::impose(const LogEntry& entry) {
  DFS_ASSERT(entry.index > applied_.index);
  DFS_VALUE(const Outcome outcome, apply_one(entry));
  if (outcome.type != Type::Error) return {};
  DFS_VALUE(const ErrorReply refusal, decode<ErrorReply>(outcome.body));
  return refusal.to_error();
}

Result<Outcome> Replay::apply_one(const LogEntry& entry) {
  constexpr LogIndex kLookEvery = 16;
  if (entry.index % kLookEvery == 0 && !table_->keeps_up()) DFS_CHECK(table_->flush());
  EntryEffect effect;
  DFS_VALUE(Outcome outcome, apply_entry(entry, *table_, *machine_, replies_, applied_, effect));
  if (!effect.repeated) machine_->applied(entry, outcome);
  return outcome;
}

}  // namespace dfs
