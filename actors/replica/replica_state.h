// The inside of a Replica. It owns the parts, and drives them in one loop: what happened goes into
// the core, and what the core wants done is done.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/replica/apply.h"
#include "actors/replica/commit_hint.h"
#include "actors/replica/disk_probe.h"
#include "actors/replica/divergence.h"
#include "actors/replica/install.h"
#include "actors/replica/lending.h"
#include "actors/replica/membership.h"
#include "actors/replica/proposer.h"
#include "actors/replica/recovery.h"
#include "actors/replica/vote_guard.h"

namespace dfs {

struct Replica::State final : ReplicaLoop {
  using Phase = ReplicaSeat::Phase;

  State(Bus& bus, Disk& disk, Table& table, StateMachine& machine, ReplicaSettings settings);

  // As in replica.h.
  void open(Identity self, std::string endpoint, std::string broker, bool founder,
            std::function<void(Result<void>)> ready);
  bool receive(const Envelope& envelope);
  void close(std::function<void()> done);
  // The Replica is destroyed. From now on nobody is called.
  void abandon();

  void pump() override;
  void pump_again() override { pump_again_ = true; }
  void fail(const Error& error) override;
  void close_when_idle() override;

  // A part uses only those above it. It reaches the others through the callbacks that it is given.
  ReplicaTools tools;
  ReplicaSeat seat;
  ReplicaDiskProbe probe;
  CommitHint commit_hint;
  VoteGuard guard;
  AppliedState applied;
  Installation installation;
  TableHealth health;
  Divergence divergence;
  TableComparison comparison;
  ReplicaSpace space;
  LogWriter writer;
  SnapshotSource source;
  CatchUp catch_up;
  LogTrimmer trimmer;
  Proposals proposals;
  Proposer proposer;
  LeaderReads leader_reads;
  FollowerReads follower_reads;
  GroupChanges changes;
  StalenessWatch staleness;
  LogApplier applier;
  Lender lender;
  SnapshotInstaller installer;
  ReplicaOpening opening;

 private:
  void opened(Result<void> outcome);

  template <Message M, class Part>
  bool receive_as(const Envelope& envelope, Part& part);
  bool listens() const;
  void on(const AskLogPosition& question);
  void on(const TableVerdict& verdict);
  void step(const Envelope& envelope, raft::Message message);
  void set_timer();

  void applied_leader(const LogEntry& entry);
  void begin_leading();
  void notice_leadership();
  void lose_leadership();
  void answer_all(const Error& error);

  void hand_over_and_close();
  bool table_is_used() const;
  bool idle() const;

  std::function<void(Result<void>)> ready_;
  std::vector<std::function<void()>> closed_;
  Bus::TimerId timer_ = 0;
  raft::Time timer_at_{};
  uint64_t elected_term_ = 0;  // it leads this term when its table is confirmed
  bool pumping_ = false;
  bool pump_again_ = false;
  bool handing_over_ = false;  // on close()
};

}  // namespace dfs
