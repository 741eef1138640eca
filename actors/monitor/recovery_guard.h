// What a head refuses while its cluster is being rebuilt or restored, while its data may be an old
// copy, and after the cluster was restored without it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "actors/monitor/reign.h"
#include "actors/replica/identity.h"
#include "messages/cluster/archive.h"

namespace dfs {

class RecoveryGuard {
 public:
  // `step_back` is called once, when this head learns that it is superseded.
  RecoveryGuard(const Leadership& head, const std::optional<Reign>& reign, const Identity& identity,
                std::function<void()> step_back)
      : head_(head), reign_(reign), identity_(identity), step_back_(std::move(step_back)) {}

  void begin();  // when the replica is open
  uint64_t incarnation() const;
  void heard(const HeadsMark& mark);
  // The same for a mark that was sent to this head. True if its cluster has gone on without it.
  bool is_left_behind_by(const HeadsMark& mark);
  // The cluster has removed this head, and has this incarnation now.
  void retire(uint64_t present);
  bool superseded() const { return superseded_; }  // the cluster was restored without this head

  // These answer the request if they do not let it pass.
  bool is_of_own_incarnation(Envelope& envelope);
  bool is_refused_for_rebuild(const Envelope& envelope);
  bool is_refused_for_old_copy(const Envelope& envelope);  // of the lock actor
  bool is_refused_after_start(const Envelope& envelope);   // about files

  // Why the cluster takes no changes; empty if it does.
  std::string recovery_text() const;
  Error recovery_refusal() const;

 private:
  void supersede(uint64_t present);
  bool is_refused_as_doubtful(const Envelope& envelope);

  const Leadership& head_;
  const std::optional<Reign>& reign_;
  const Identity& identity_;
  const std::function<void()> step_back_;
  bool superseded_ = false;
  Instant listens_until_ = Instant::min();
};

}  // namespace dfs
