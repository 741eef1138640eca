// The place of this member in its group: who it is, whether it runs and leads, and its Raft core.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "actors/raft/raft.h"
#include "actors/replica/tools.h"

namespace dfs {

// Most parts get it as const. They drive the core, but cannot change the phase or the lead.
class ReplicaSeat {
 public:
  enum class Phase { created, opening, open, failed, closing, closed, gone };

  explicit ReplicaSeat(ReplicaTools& tools) : tools_(tools) {}

  // Begins the phase `opening`.
  void take(Identity self, std::string endpoint, std::string broker);
  void use(std::unique_ptr<raft::Raft> core) { core_ = std::move(core); }
  void enter(Phase phase) { phase_ = phase; }
  void fail(const Error& why);
  void leave() { leaving_ = true; }
  void begin_leading(uint64_t term) { leading_term_ = term; }
  bool end_leading() { return std::exchange(leading_term_, 0) != 0; }  // returns whether it led

  MemberId id() const { return self_.member; }
  Member as_voter() const { return {id(), endpoint_, broker_, self_.uuid, Standing::voter}; }
  const std::string& group() const { return group_; }  // "<cluster>/<name>"; empty before take()
  Phase phase() const { return phase_; }
  bool running() const { return phase_ == Phase::open; }
  bool gone() const { return phase_ == Phase::gone; }  // the Replica was destroyed
  bool leaving() const { return leaving_; }            // Replica::close() was called
  // This member has applied the first entry of its own term, and has said so.
  bool leads() const { return leading_term_ != 0; }
  uint64_t leading_term() const { return leading_term_; }

  // There is a core from a successful start on.
  bool has_core() const { return core_ != nullptr; }
  raft::Raft& core() const { return *core_; }
  raft::Time now() const { return tools_.bus.now().time_since_epoch(); }
  void tell_clock() const { core_->tell_clock(now(), tools_.bus.wall_ms()); }
  void send_messages() const;

  // Why nothing can be asked of this member right now.
  Result<void> refusal() const;
  Error not_leader() const;

  // The member with the addresses that it has now.
  Member placed(const Member& logged) const;
  bool has_moved(const Member& logged) const;
  bool in_contact(MemberId member) const;  // only a leader knows
  bool others_vote() const;
  // Whether another member could answer in place of this one.
  bool has_stand_in() const;

 private:
  ReplicaTools& tools_;
  Identity self_;
  std::string endpoint_;
  std::string broker_;
  std::string group_;
  Phase phase_ = Phase::created;
  Error failure_;
  bool leaving_ = false;
  uint64_t leading_term_ = 0;
  std::unique_ptr<raft::Raft> core_;
};

}  // namespace dfs
