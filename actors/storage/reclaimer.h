// Goes through the blocks of this node and removes those that the prover has proven to be needless:
// of dead objects, of objects in other pools, strays, and surplus copies of groups that moved away.
// Its questions to the heads follow the changes, and not the number of blocks (copies.md).
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <set>

#include "actors/storage/block_round.h"
#include "actors/storage/deletion_prover.h"
#include "actors/storage/pacer.h"
#include "actors/storage/stranded_blocks.h"
#include "actors/storage/unjudged_blocks.h"
#include "messages/cluster/space.h"

namespace dfs::storage {

struct ReclaimSettings {
  Duration period = std::chrono::minutes(10);  // between two passes, and two pages of the round
  Duration grace = std::chrono::minutes(10);   // younger blocks are not asked about
};

class Reclaimer {
 public:
  static constexpr uint32_t kBatch = 1000;                           // blocks looked at, at once
  static constexpr Duration kPause = std::chrono::milliseconds(10);  // between batches
  static constexpr Duration kBusyPause = std::chrono::seconds(1);    // while clients are served
  static constexpr Duration kRetry = std::chrono::seconds(30);  // after something was not provable

  Reclaimer(Bus& bus, Volumes& store, Membership& membership, DeletionProver& prover, Pacer& pacer,
            ReclaimSettings settings, Notify notify);
  ~Reclaimer();
  Reclaimer(const Reclaimer&) = delete;
  Reclaimer& operator=(const Reclaimer&) = delete;

  // After each join. The first pass comes within a period; passes of many nodes spread.
  void begin();
  // Looks soon after at the groups that this node is no part of any more.
  void map_changed();
  // Looks at once at the blocks of objects that died, and answers how many were freed. Blocks of
  // objects that have moved need a proof, which takes time. They go after the answer.
  void on(const Envelope& request, const FreeBlocks& wanted);
  // Removes the blocks of these objects, which a lost timeline has written, and then calls `done`.
  void remove_foreign(std::vector<DeadObject> objects, std::function<void(Result<void>)> done);
  void stop();

  // Copies of the group are being removed: whoever lists it now may see them.
  bool removing(GroupId group) const { return removing_.contains(group); }
  NodeJob job() const;
  uint64_t blocks_removed() const { return removed_; }
  uint64_t blocks_stranded() const { return stranded_.count(); }

 private:
  // `moved`: the groups that this node is no part of. `changes`: these, and unjudged blocks.
  enum class Scope { changes, moved };
  // An object that the heads have named, and that has left blocks here.
  struct Leftover {
    DeadObject blocks;
    uint32_t tries = 0;
    Instant due = {};
  };
  using Look = Task<Result<void>> (Reclaimer::*)(std::vector<BlockView>);

  void note_left_groups();
  void look_soon();
  void schedule();
  void start();
  Duration jitter(Duration most);
  Task<void> pass(Scope scope);
  Task<Result<void>> go_through(Scope scope);
  bool skips(Scope scope, GroupId group) const;
  bool is_due(Scope scope, BlockView block);
  void hurry();
  Duration hurried_pause() const;
  Task<void> step_of_round();
  Task<Result<size_t>> look_at_page();
  Task<Result<DeletionProver::Judged>> judge(std::vector<BlockView> blocks);
  Task<Result<size_t>> look_at(std::vector<BlockView> blocks);
  size_t doubt_what_stays(const std::vector<BlockView>& blocks, const std::vector<BlockView>& live);
  Task<void> remove_surplus(const std::vector<BlockView>& live);
  Task<Result<void>> remove(DeletionProver::Proven proven);
  Task<void> try_remove(Result<DeletionProver::Proven> proven);
  Task<void> free(Envelope asked, std::vector<DeadObject> objects);
  Task<Result<void>> look_at_objects(std::vector<DeadObject> objects, Look look);
  Task<Result<void>> free_dead(std::vector<BlockView> blocks);
  Task<void> free_foreign(std::vector<DeadObject> objects, std::function<void(Result<void>)> done);
  Task<Result<void>> remove_as_foreign(std::vector<BlockView> blocks);
  void queue_leftovers(const DeletionProver::Judged& judged);
  Task<void> free_leftovers();
  Task<Result<void>> free_moved(std::vector<BlockView> blocks);
  Task<bool> remove_moved(const DeletionProver::Judged& judged);
  Task<bool> remove_strays(const DeletionProver::Judged& judged);
  int64_t created_ms(const BlockView& block) const;
  int64_t young_ms() const;  // blocks from then on are in their grace time

  Bus& bus_;
  Volumes& store_;
  Membership& membership_;
  DeletionProver& prover_;
  Pacer& pacer_;
  const ReclaimSettings settings_;
  const Notify notify_;
  const int64_t began_ms_;  // wall clock
  bool begun_ = false;
  bool running_ = false;
  Instant next_changes_ = Instant::max();
  Instant next_moved_ = Instant::max();
  Instant next_round_ = Instant::max();
  Instant asked_ = Instant::min();  // when a pass or the round got its last verdicts
  UnjudgedBlocks unjudged_;
  BlockRound round_;
  std::optional<uint64_t> news_stamp_;  // of the last verdicts
  Bus::TimerId timer_ = 0;
  std::multiset<GroupId> removing_;
  bool left_over_ = false;         // in this pass: something could not be proven yet
  std::set<GroupId> handed_over_;  // groups that this node was seen to leave, or that were counted
  std::deque<Leftover> leftovers_;
  bool frees_leftovers_ = false;
  StrandedBlocks stranded_;
  uint64_t stranded_before_ = 0;  // after the pass before
  uint64_t bytes_seen_ = 0;
  uint64_t bytes_total_ = 0;
  uint64_t removed_ = 0;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::storage
