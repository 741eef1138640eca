// Puts or gets many files, several at once.
#pragma once

#include <deque>
#include <vector>

#include "actors/client/transfers/pack_sender.h"
#include "actors/client/trees/local/file_transfers.h"
#include "actors/client/trees/local/file_window.h"

namespace dfs::trees {

using MoveBatch = std::vector<const Move*>;

// One run. More small files are under way than `jobs` says: they wait for answers, and hardly for
// bytes. The tracker hears a step for each file, and the progress of all together.
class Mover {
 public:
  Mover(Job& job, FileTransfers& files, TransferOptions options, bool up)
      : job_(job), files_(files), options_(std::move(options)), up_(up) {}

  // `in_tree` is false for a file that comes alone.
  Task<void> run(std::vector<Move> moves, bool in_tree);

 private:
  using Queue = std::deque<const Move*>;

  std::vector<const Move*> take_tiny();
  void enqueue(const Move& move);
  Task<void> put_packs(MoveBatch moves);
  Task<void> work_on_packs(std::deque<MoveBatch>& batches);
  Task<void> work();
  Task<void> work_on_small(size_t workers);
  Task<void> work_together();
  Task<void> move_in_window(const Move& move, FileWindow& window);
  Task<void> move_one(const Move& move);
  // False: not all of them could go in one step, and none did.
  Task<bool> move_together(const MoveBatch& moves, bool packed = false);
  void settle(const Move& move, Result<TransferReport> outcome, Instant begun);
  void show(uint64_t total_bytes) const;

  Job& job_;
  FileTransfers& files_;
  TransferOptions options_;
  const bool up_;  // from this machine to the cluster
  const PackSender packs_{kPacksOfTrees};
  bool in_tree_ = false;
  bool joins_ = false;  // several files may go in one step
  Queue tiny_;          // several go in one step
  Queue small_;
  Queue large_;
  uint64_t bytes_shown_ = 0;  // of whole files, and of those under way
};

}  // namespace dfs::trees
