// A member whose log has gone another way than that of its group, or whose table differs, gives
// both up. It sets the table aside first (timelines.md).
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "actors/replica/table_health.h"
#include "messages/cluster/member_checks.h"

namespace dfs {

class Divergence {
 public:
  // `drop_snapshot` ends the fetch of a snapshot that was meant for the old state.
  Divergence(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
             const Installation& installation, TableHealth& health,
             std::function<void()> drop_snapshot)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        health_(health),
        drop_snapshot_(std::move(drop_snapshot)) {}

  void begin();  // when the replica is open; it may have given up before the start
  // As Replica::give_up_table().
  void give_up(std::string why, uint64_t incarnation = 0);

  // Whether the core may hear this message. The answer no may come with a loss, of this member or
  // of the sender.
  bool admits(const raft::Message& message);
  // The same for the question of a starting member, which trusts the answer.
  bool admits(const AskLogPosition& question);
  void on(const TableVerdict& verdict);

  bool is_alone() const;  // this member is the only voter, as far as it knows
  const std::optional<TableLoss>& setting_aside() const { return setting_aside_; }

 private:
  void stall(const std::string& why);
  void set_aside();
  bool admits_while_alone(const raft::Message& message);
  bool has_own_entries(const AppendEntriesReply& reply) const;

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  const Installation& installation_;
  TableHealth& health_;
  const std::function<void()> drop_snapshot_;
  std::optional<TableLoss> setting_aside_;
  raft::Time complain_at_{};
};

}  // namespace dfs
