// The task "move": it carries out orders, the rules of directories, and the transitions of buckets
// (moves.md). A new leader begins each pass anew, and skips what has moved.
#pragma once

#include <map>
#include <optional>

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/leader/carrier.h"
#include "actors/monitor/moves/move_walk.h"

namespace dfs {

class Mover {
 public:
  Mover(const Leadership& head, PackStore& store, Grants& grants, Packer& packer,
        SpaceKeeper& space);

  void begin();
  void stop();
  std::optional<TaskView> task() const;

 private:
  // One walk over the files of an order, or over those of all rules.
  struct Pass {
    explicit Pass(LogIndex number) : order(number), queue(number == 0) {}
    bool has_found_all() const { return walks.empty() && !transitions && !queue.has_files(); }

    const LogIndex order;  // 0: the rules
    std::vector<MoveWalk> walks;
    std::optional<ExpiryPass> transitions;
    MoveQueue queue;
    bool has_worked = false;
    std::string trouble;  // the last failure
  };
  struct Retry {
    Duration pause = {};
    Instant at = {};
  };

  TaskRow settings() const;
  std::vector<MoveOrderRow> open_orders() const;
  Duration rule_period() const;
  void look();
  void plan_order();
  void plan_rules();
  Task<void> run();
  Task<void> step(Pass* pass);
  Result<void> find_more(Pass& pass);
  Task<void> carry(Pass* pass, MoveBatch batch);
  Task<void> end(Pass* pass);
  Task<void> note(const Pass* pass, MoveOrder progress);
  Task<Result<void>> gate(uint64_t bytes);
  bool is_aborted(const Pass& pass) const;

  const Leadership& head_;
  Carrier carrier_;
  JobTimer timer_;
  bool running_ = false;
  std::optional<Pass> order_;  // it comes before the rules
  std::optional<Pass> rules_;
  std::map<LogIndex, Retry> retries_;  // of orders whose pass has left something out
  Instant next_rules_ = {};
  LogIndex rules_seen_ = 0;  // changes with each rule
  std::string rule_trouble_;
  uint64_t bytes_done_ = 0;  // since the task was idle
  double owed_bytes_ = 0;    // that have moved ahead of the limit
  Instant paid_at_ = {};
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
