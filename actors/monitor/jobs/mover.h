// The job "move": it carries out orders, the rules of directories, and the transitions of buckets
// (moves.md). The files that follow their directories come first (safety.md). Each open order has a
// lane. The lanes of the rules and of the spreader come last. A new leader begins each pass anew,
// and skips what has moved.
#pragma once

#include <map>
#include <optional>

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/jobs/carrier.h"
#include "actors/monitor/jobs/evacuator.h"
#include "actors/monitor/jobs/spreader.h"
#include "actors/monitor/moves/move_walk.h"

namespace dfs {

class Mover final : public LeaderJob {
 public:
  static constexpr JobLane kRules = 0;  // the lane of an order is its number
  static constexpr JobLane kSpreading = UINT64_MAX;
  static constexpr JobLane kEvacuating = UINT64_MAX - 1;
  static constexpr JobLane kFollowing = UINT64_MAX - 2;
  static constexpr JobLane kReleasing = UINT64_MAX - 3;  // the holds that no pass needs any more

  // Brings an object from the vault to the nodes, as Fetcher::bring_for().
  using Fetch = std::function<Task<Result<void>>(ObjectId id, JobGate* gate,
                                                 std::function<bool()> has_ended)>;

  Mover(const Leadership& head, const PoolGrowth& growth, Carrier& carrier, Fetch fetch)
      : LeaderJob(job::kMove),
        head_(head),
        carrier_(carrier),
        fetch_(std::move(fetch)),
        spreader_(head, growth, carrier),
        evacuator_(head, carrier) {}

  JobPace pace() const override;
  std::vector<JobLane> lanes() const override;
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;
  JobState state() const override;
  // The last log entry that has marked a file to follow; 0: none has.
  LogIndex last_mark() const;

 private:
  // What a pass of the rules has seen.
  struct Seen {
    std::map<Ino, RuleWalked> walks = {};  // by the directories of the rules
    QuietBuckets buckets = {};
    int64_t trusted_until_ms = 0;  // then a pass skips nothing
  };
  // One walk over the files of an order, of all rules, or of some marks.
  struct Pass {
    explicit Pass(JobLane number) : lane(number), queue(number == kRules) {}
    bool has_found_all() const { return walks.empty() && !transitions && !queue.has_files(); }

    const JobLane lane;
    std::vector<MoveWalk> walks;
    std::optional<ExpiryPass> transitions;
    MoveQueue queue;
    Seen seen;
    std::vector<Followed> marks;
    bool has_worked = false;
    std::string trouble;  // the last failure
    // Each further request would wait for the bucket too, and hold up the other objects.
    std::optional<Error> bucket_failure;
  };

  std::vector<MoveOrderRow> open_orders() const;
  std::optional<MoveOrderRow> open_order(JobLane lane) const;
  bool has_ended(JobLane lane) const;  // its order, if it has one
  bool has_rows(const char* prefix) const;
  bool has_needless_holds() const;
  Result<Pass*> pass_of(JobLane lane);
  Pass* pass_of_order(JobLane lane);
  Result<Pass*> pass_of_marks();
  Result<Pass*> pass_of_rules();
  Result<void> find_more(Pass& pass);
  Task<Result<void>> bring_home(Pass* pass, std::vector<ObjectId> objects, JobGate* gate);
  Task<JobStep> carry(Pass* pass, MoveBatch batch, JobGate* gate);
  Task<JobStep> carry_file(Pass* pass, FileMove move, JobGate* gate);
  Task<JobStep> count_step(Pass* pass, JobStep done);
  Task<Result<JobStep>> search_sharers(Pass* pass);
  Task<JobStep> end_marks(Pass* pass);
  Task<Result<void>> pass_gate(JobLane lane, JobGate* gate, uint64_t bytes);
  Task<Result<void>> note(const Pass* pass, MoveOrder progress);

  const Leadership& head_;
  Carrier& carrier_;
  const Fetch fetch_;
  Spreader spreader_;
  Evacuator evacuator_;
  std::map<JobLane, Pass> passes_;
  JobLane last_lane_ = kRules;
  Ino next_mark_ = 0;
  LogIndex marks_seen_ = 0;  // last_mark() when the passes over the marks began
  LogIndex rules_seen_ = 0;  // changes with each rule
  Seen settled_;             // by the last pass of the rules that left nothing out
};

}  // namespace dfs
