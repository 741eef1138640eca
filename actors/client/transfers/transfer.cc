#include "actors/client/transfers/transfer.h"

#include <algorithm>

namespace dfs {

namespace {
// Without word of bytes that move the line is not slow.
constexpr Duration kLineIsIdle = std::chrono::milliseconds(500);

TransferOptions within_limits(TransferOptions options, Bus& bus) {
  options.jobs = std::clamp(options.jobs, 1u, 64u);
  options.window_parts = std::clamp(options.window_parts, 1u, 64u);
  while (options.trace == 0) options.trace = bus.random();
  return options;
}
}  // namespace

Transfer::Transfer(Workbench workbench, TransferOptions wanted)
    : bench(workbench),
      options(within_limits(std::move(wanted), workbench.bus)),
      health(workbench.bus, options.trace),
      line_moved_(workbench.bus.now()),
      started_(workbench.bus.now()),
      last_progress_(started_) {}

Task<void> Transfer::take_slot(uint64_t turn) {
  struct Turn {
    std::multiset<uint64_t>& turns;
    std::multiset<uint64_t>::iterator own;
    ~Turn() { turns.erase(own); }
  };
  if (slots_used_ >= slots_max_) {
    const Turn waiting{turns_, turns_.insert(turn)};
    while (slots_used_ >= slots_max_ || *turns_.begin() < turn) DFS_AWAIT(slot_free_.wait());
  }
  ++slots_used_;
  // Who was woken before its turn waits again, and there may be room for both.
  if (slots_used_ < slots_max_ && !turns_.empty()) slot_free_.notify();
}

void Transfer::give_slots(size_t count) {
  DFS_ASSERT(slots_used_ >= count);
  if (count == 0) return;
  slots_used_ -= count;
  slot_free_.notify();
}

Task<void> Transfer::until_fast() {
  struct Timer {
    Bus& bus;
    Bus::TimerId id;
    ~Timer() { bus.cancel(id); }
  };
  const Instant begun = bench.bus.now();
  while (!fast_ && !failed()) {
    const Duration idle = bench.bus.now() - std::max(line_moved_, begun);
    const Duration left = kLineIsIdle + bench.calls.delay(Link()) - idle;
    if (left <= Duration::zero()) co_return;
    const Timer timer{bench.bus, bench.bus.after(left, [this] { changed.notify(); })};
    DFS_AWAIT(changed.wait());
  }
}

bool Transfer::excuses_break(const GroupMember& member, Instant silent_since) {
  const Instant now = bench.bus.now();
  if (now - silent_since >= Calls::kFailsSoon && line_may_stall(member.endpoint, silent_since)) {
    excused_.try_emplace(member.node, now);
  }
  // All calls on the connection fail together.
  const auto excused = excused_.find(member.node);
  return excused != excused_.end() && now - excused->second < kLineIsIdle;
}

void Transfer::OnWay::moved(uint64_t bytes) {
  const Instant now = transfer_.bench.bus.now();
  seen_moving_ = true;
  if (bytes > 0 && first_ == Instant()) first_ = now;
  if (bytes > 0 && now - first_ >= kPartIsFast) transfer_.slow_ = true;
  transfer_.on_way_bytes_ += bytes - bytes_;
  bytes_ = bytes;
  transfer_.measure_stall();
  transfer_.last_progress_ = transfer_.line_moved_ = now;
  transfer_.show_progress();
}

void Transfer::OnWay::arrived() {
  end();
  const Duration took = transfer_.bench.bus.now() - begun_;
  if (seen_moving_ && took > kPartIsSlow) {
    transfer_.slots_max_ = std::max(transfer_.slots_max_ / 2, kPartsAtLeast);
  } else if (!seen_moving_ || took < kPartIsFast) {
    transfer_.slow_ = false;
    transfer_.slots_max_ = std::min(transfer_.slots_max_ + 1, kPartsInFlightMax);
    transfer_.slot_free_.notify();
    if (!std::exchange(transfer_.fast_, true)) transfer_.changed.notify();
  }
}

Task<void> Transfer::pace(uint64_t bytes) {
  if (options.rate == nullptr) co_return;
  const Duration wait = options.rate->reserve(bench.bus.now(), bytes);
  if (wait == Duration::zero()) co_return;
  const Instant begun = bench.bus.now();
  DFS_AWAIT(sleep(bench.bus, wait));
  // The wait is no stall. It is no progress either: else retries would renew the deadline for ever.
  const Instant now = bench.bus.now();
  last_progress_ += now - std::max({begun, paced_until_, last_progress_});
  paced_until_ = now;
}

void Transfer::measure_stall() {
  longest_stall_ = std::max(longest_stall_, bench.bus.now() - last_progress_);
}

void Transfer::progressed(uint64_t fresh) {
  measure_stall();
  last_progress_ = bench.bus.now();
  done_bytes_ += fresh;
  show_progress();
}

// A part that is on its way twice, or in vain, must not make it go back.
void Transfer::show_progress() {
  shown_bytes_ = std::max(shown_bytes_, std::min(done_bytes_ + on_way_bytes_, total_bytes));
  if (options.progress) options.progress({shown_bytes_, total_bytes});
}

void Transfer::fail(Error error) {
  if (!error_) error_ = std::move(error);
  changed.notify();
}

Task<void> Transfer::until(std::function<bool()> done) {
  while (!failed() && !done()) DFS_AWAIT(changed.wait());
  // Whoever notified is still on the stack below us; go on from the bus's loop.
  DFS_AWAIT(sleep(bench.bus, Duration::zero()));
}

Task<Result<void>> Transfer::on_pool(std::function<void()> work) {
  while (true) {
    const Result<void> ran = DFS_AWAIT(run(bench.bus, work));
    if (ran.code() != Code::busy) co_return ran;
    DFS_AWAIT(sleep(bench.bus, std::chrono::milliseconds(1)));
  }
}

TransferReport Transfer::report() {
  measure_stall();
  TransferReport report;
  report.bytes = done_bytes_;
  report.longest_stall = longest_stall_;
  report.elapsed = bench.bus.now() - started_;
  return report;
}

}  // namespace dfs
