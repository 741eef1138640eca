#include "actors/client/trees/local/mover.h"

#include <algorithm>

#include "actors/client/transfers/client_packs.h"
#include "actors/client/trees/crew.h"

namespace dfs::trees {

namespace {

constexpr uint64_t kSmallBytes = 64 * 1024;
constexpr size_t kSmallPerJob = 8;  // at first, and on a slow line
constexpr size_t kSmallMax = 64;
constexpr size_t kQuickPerJob = 32;
constexpr size_t kQuickMax = 128;    // half of the unfinished blocks that a node takes
constexpr size_t kTogetherMax = 16;  // steps under way, each of kFilesPerCommitMax files
constexpr size_t kPacksAtOnce = 4;

const Move& take_first(std::deque<const Move*>& queue) {
  const Move& move = *queue.front();
  queue.pop_front();
  return move;
}

std::vector<PackCandidate> candidates_in(const MoveBatch& moves) {
  std::vector<PackCandidate> candidates;
  candidates.reserve(moves.size());
  for (const Move* move : moves) candidates.push_back({move->bytes, move->remote});
  return candidates;
}

std::deque<MoveBatch> batches_for_packs(const MoveBatch& moves, bool by_directory) {
  std::deque<MoveBatch> batches;
  for (const auto& pack : PackSender::spread(candidates_in(moves), by_directory)) {
    MoveBatch& batch = batches.emplace_back();
    for (const size_t i : pack) batch.push_back(moves[i]);
  }
  return batches;
}

}  // namespace

Task<void> Mover::run(std::vector<Move> moves, bool in_tree) {
  if (moves.empty()) co_return;
  in_tree_ = in_tree;
  job_.counts.due += moves.size();
  const size_t workers = std::min<size_t>(job_.jobs, moves.size());
  // Files and blocks at once together stay within `jobs`, and so does the memory that they need.
  options_.jobs = std::max(1u, job_.jobs / static_cast<uint32_t>(workers));
  joins_ = in_tree && up_ && files_.puts_together();
  MoveBatch packable;
  for (const Move& move : moves) {
    const bool may_pack = joins_ && PackSender::may_be_member(move.bytes);
    may_pack ? packable.push_back(&move) : enqueue(move);
  }
  DFS_AWAIT(put_packs(std::move(packable)));
  // Each queue keeps the order of the tree.
  for (Queue* queue : {&tiny_, &small_, &large_}) std::ranges::sort(*queue);
  if (!tiny_.empty() && !job_.over()) {
    // Whatever keeps the first ones from going together most likely does so with all.
    const std::vector<const Move*> first = take_tiny();
    const bool together = DFS_AWAIT(move_together(first));
    if (!together) {
      small_.insert(small_.end(), first.begin(), first.end());
      while (!tiny_.empty()) small_.push_back(&take_first(tiny_));
    }
  }
  Crew crew(job_.client.bus());
  for (size_t i = 0; i < kTogetherMax && !tiny_.empty(); ++i) crew.start(work_together());
  for (size_t i = 0; i < workers; ++i) crew.start(work());
  if (!small_.empty()) crew.start(work_on_small(workers));
  DFS_AWAIT(crew.join());
}

void Mover::enqueue(const Move& move) {
  const bool tiny = joins_ && move.bytes <= kInlineBytesMax;
  (tiny ? tiny_ : move.bytes <= kSmallBytes ? small_ : large_).push_back(&move);
}

// What does not go into a pack joins the queues.
Task<void> Mover::put_packs(MoveBatch moves) {
  Result<Packing> packing = Packing();
  const bool pays = packs_.pays(candidates_in(moves));
  if (pays) packing = DFS_AWAIT(job_.client.workbench().packs->ask());
  if (!packing || !packing->on) {
    for (const Move* move : moves) enqueue(*move);
    co_return;
  }
  std::deque<MoveBatch> batches =
      batches_for_packs(moves, PackSender::keeps_directories_apart(packing));
  Crew crew(job_.client.bus());
  for (size_t i = 0; i < std::min<size_t>(kPacksAtOnce, job_.jobs); ++i) {
    crew.start(work_on_packs(batches));
  }
  DFS_AWAIT(crew.join());
}

Task<void> Mover::work_on_packs(std::deque<MoveBatch>& batches) {
  while (!job_.over() && !batches.empty()) {
    const MoveBatch batch = std::move(batches.front());
    batches.pop_front();
    bool packed = false;
    const bool pays = packs_.pays(candidates_in(batch));
    if (pays) packed = DFS_AWAIT(move_together(batch, true));
    if (packed) continue;
    for (const Move* move : batch) enqueue(*move);
  }
}

std::vector<const Move*> Mover::take_tiny() {
  std::vector<const Move*> some;
  while (some.size() < kFilesPerCommitMax && !tiny_.empty()) some.push_back(&take_first(tiny_));
  return some;
}

Task<void> Mover::work() {
  while (!job_.over() && !(large_.empty() && small_.empty())) {
    DFS_AWAIT(move_one(take_first(large_.empty() ? small_ : large_)));
  }
}

// The workers take small files too, outside of the window.
Task<void> Mover::work_on_small(size_t workers) {
  const size_t least = std::max(std::min(kSmallPerJob * job_.jobs, kSmallMax), workers + 1);
  const size_t most = std::max(std::min(kQuickPerJob * job_.jobs, kQuickMax), least);
  FileWindow window(least - workers, most - workers);
  Crew crew(job_.client.bus());
  while (!job_.over() && !small_.empty()) {
    if (crew.running() < window.size()) {
      crew.start(move_in_window(take_first(small_), window));
    } else {
      DFS_AWAIT(crew.await_one());
    }
  }
  DFS_AWAIT(crew.join());
}

Task<void> Mover::work_together() {
  while (!job_.over() && !tiny_.empty()) {
    const std::vector<const Move*> some = take_tiny();
    const bool together = DFS_AWAIT(move_together(some));
    if (together) continue;
    for (const Move* move : some) {
      if (!job_.over()) DFS_AWAIT(move_one(*move));
    }
  }
}

Task<void> Mover::move_in_window(const Move& move, FileWindow& window) {
  const Instant begun = job_.now();
  DFS_AWAIT(move_one(move));
  window.file_took(job_.now() - begun);
}

void Mover::show(uint64_t total_bytes) const {
  if (!job_.tracker.moved) return;
  job_.tracker.moved({bytes_shown_, in_tree_ ? Source::kUnknownSize : total_bytes});
}

Task<void> Mover::move_one(const Move& move) {
  uint64_t shown = 0;
  TransferOptions own = options_;
  own.progress = [&](const Progress& now) {
    // The socket of a frozen node takes the first bytes of each file too.
    if (now.done_bytes > kPartBytes) job_.bytes_moved();
    bytes_shown_ += now.done_bytes - std::exchange(shown, now.done_bytes);
    show(now.total_bytes);
  };
  const Instant begun = job_.now();
  Result<TransferReport> outcome = DFS_AWAIT(up_ ? files_.put(move, std::move(own))
                                                 : files_.get(move, std::move(own), in_tree_));
  bytes_shown_ -= shown;
  settle(move, std::move(outcome), begun);
  DFS_AWAIT(job_.keep_pace());
}

Task<bool> Mover::move_together(const MoveBatch& moves, bool packed) {
  const Instant begun = job_.now();
  TransferOptions of_pack = options_;
  of_pack.progress = nullptr;
  Result<std::vector<TransferReport>> reports =
      DFS_AWAIT(files_.put_together(moves, packed ? &of_pack : nullptr));
  // Where no head answers, each by itself would fail the same way.
  if (!reports && !reports.error().cause.contains("service")) co_return false;
  for (size_t i = 0; i < moves.size(); ++i) {
    settle(*moves[i], reports ? Result<TransferReport>(std::move((*reports)[i])) : reports.error(),
           begun);
  }
  show(Source::kUnknownSize);
  DFS_AWAIT(job_.keep_pace());
  co_return true;
}

void Mover::settle(const Move& move, Result<TransferReport> outcome, Instant begun) {
  if (!outcome) {
    ++job_.counts.failed;
    return job_.fail_step(move.remote, outcome.error(), begun);
  }
  job_.step_done();
  job_.learn(outcome->freshness);
  ++job_.counts.files;
  job_.counts.bytes += outcome->bytes;
  bytes_shown_ += outcome->bytes;
  if (!job_.tracker.did) return;
  Step step{Step::Action::copy, up_ ? move.local : move.remote, up_ ? move.remote : move.local};
  step.report = std::move(*outcome);
  job_.tell(std::move(step));
}

}  // namespace dfs::trees
