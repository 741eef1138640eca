// How far the table has come: the entry applied last, the members and the replies after it.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "actors/replica/members_copy.h"
#include "actors/replica/preparation.h"
#include "actors/replica/replay.h"
#include "actors/replica/replies.h"
#include "actors/replica/seat.h"

namespace dfs {

class AppliedState {
 public:
  AppliedState(ReplicaTools& tools, const ReplicaSeat& seat)
      : tools_(tools),
        seat_(seat),
        replies_(tools.settings.replies_max, tools.settings.reply_ms_max),
        preparation_(tools.machine) {}

  // Reads it from the table: at the start, and after a snapshot.
  Result<void> load();
  // For a table that cannot be read: it counts as the state after this entry.
  void assume(const AppliedRow& row, const ChangeMembers& members);
  // The same at the start, when nothing older is known.
  void start_with(const AppliedRow& row, const ChangeMembers& members);

  // Computes the rows of the next entry, and keeps them for apply().
  void prepare(const LogEntry& entry);
  // Writes the rows of the next entry.
  Result<Outcome> apply(const LogEntry& entry, EntryEffect& effect) {
    auto outcome = apply_entry(entry, tools_.table, preparation_, replies_, row_, effect);
    if (outcome && effect.milestone.index != 0) milestone_ = effect.milestone;
    return outcome;
  }
  // That entry was a ChangeMembers. members_after() must still know the entries from `needed` on.
  void change_members(const LogEntry& entry, LogIndex needed);
  void flushed(LogIndex index) { flushed_to_ = index; }

  const AppliedRow& row() const { return row_; }
  LogIndex index() const { return row_.index; }
  const Milestone& milestone() const { return milestone_; }  // the last one
  const std::string& given_up() const { return given_up_; }  // as kGivenUpKey was when it loaded
  LogIndex flushed_to() const { return flushed_to_; }
  const ChangeMembers& members() const { return members_; }
  // Nothing when that was too long ago.
  std::optional<ChangeMembers> members_after(LogIndex index) const;
  // The outcome of the same request, if it is remembered.
  Result<std::optional<Outcome>> reply_for(const Command& command) const {
    return replies_.find(tools_.table, command);
  }

  // The copy of the members beside the log (members_copy.h).
  void copy_members();
  void forget_copy() { members_copied_ = false; }
  bool members_copied() const { return members_copied_; }

 private:
  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  AppliedRow row_;
  Milestone milestone_;
  std::string given_up_;
  ChangeMembers members_;  // after `row_`
  // What was applied lately of those, so that a checkpoint finds its own.
  std::deque<std::pair<LogIndex, ChangeMembers>> members_log_;
  Replies replies_;
  Preparation preparation_;
  LogIndex flushed_to_ = 0;
  bool members_copied_ = false;
};

}  // namespace dfs
