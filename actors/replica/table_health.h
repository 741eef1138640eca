// Whether the table can be trusted (README.md, "A damaged table"). A member with a damaged table
// waits for that of the leader. It keeps its log and its votes, so the group loses no promise.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "actors/replica/applied_state.h"
#include "actors/replica/installation.h"

namespace dfs {

class TableHealth {
 public:
  struct Listener {
    std::function<void()> damaged;      // damage() is no longer empty
    std::function<void()> cannot_lead;  // this member leads, and has stalled
  };

  TableHealth(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
              const Installation& installation, Listener listener)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        listener_(std::move(listener)) {}

  // Asks the table for damage. A stalled leader tries to hand over.
  void notice_damage();
  // The table could not apply an entry, or could not be flushed. The member stalls, or it fails.
  void table_failed(const Error& why);
  void start_stalled() { stalled_ = true; }
  // The table is not that of the group. The member stalls, also if it is the only voter.
  void give_up(const std::string& why);
  // A comparison has shown that a majority has the same table, or has put that in doubt.
  void set_confirmed(bool confirmed) { confirmed_ = confirmed; }
  // A follower applies nothing for a while, so that a snapshot can be newer than its table.
  void await_snapshot();
  // A snapshot has replaced the table. Returns whether the old one was damaged.
  bool table_replaced();

  const std::string& damage() const { return damage_; }  // empty: the table can be trusted
  bool damaged() const { return !damage_.empty(); }
  bool stalled() const { return stalled_; }      // it cannot even apply the next entry
  bool confirmed() const { return confirmed_; }  // else it answers no client
  bool applies() const;                          // whether entries may be applied now

 private:
  void found_damage(const Error& why);

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  const Installation& installation_;
  const Listener listener_;
  std::string damage_;
  bool stalled_ = false;
  bool confirmed_ = false;
  raft::Time applies_after_{};
  raft::Time hand_over_after_{};
};

}  // namespace dfs
