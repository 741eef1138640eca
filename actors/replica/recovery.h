// How a replica begins: what the disk has is checked, completed and given to the core.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "actors/replica/commit_hint.h"
#include "actors/replica/table_health.h"

namespace dfs {

class ReplicaOpening {
 public:
  // `done` is called once after open(). On success the seat has its core by then.
  ReplicaOpening(ReplicaTools& tools, ReplicaSeat& seat, AppliedState& applied, TableHealth& health,
                 std::function<void(Result<void>)> done)
      : tools_(tools), seat_(seat), applied_(applied), health_(health), done_(std::move(done)) {}

  void open(bool founder);  // see Replica::open()

  raft::Time opened_at() const { return opened_at_; }
  int64_t left_off_ms() const { return left_off_ms_; }  // time of the last entry then; 0: none

 private:
  void recovered(std::shared_ptr<LogStore> store, bool founder,
                 const std::optional<MembersCopy>& copy);
  bool go_on_without_table(const LogStore& store, const std::optional<MembersCopy>& copy);
  Result<void> check_log(const LogStore& store) const;
  void found(std::shared_ptr<LogStore> store);
  void start_core(std::shared_ptr<LogStore> store);
  Result<void> load_machine();

  ReplicaTools& tools_;
  ReplicaSeat& seat_;
  AppliedState& applied_;
  TableHealth& health_;
  const std::function<void(Result<void>)> done_;
  std::optional<CommittedEntry> committed_;
  raft::Time opened_at_{};
  int64_t left_off_ms_ = 0;
};

}  // namespace dfs
