#include "actors/client/transfers/cache_fill.h"

#include <algorithm>

namespace dfs {

namespace {

using std::chrono::milliseconds;

constexpr Duration kBusyPause = milliseconds(5);  // another process makes room
constexpr uint32_t kBusyTriesMax = 200;
constexpr Duration kFinishMax = std::chrono::seconds(5);  // then the disk is given up

class Alarm {
 public:
  Alarm(Bus& bus, Duration delay, std::function<void()> ring)
      : bus_(bus), timer_(bus.after(delay, std::move(ring))) {}
  ~Alarm() { bus_.cancel(timer_); }
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

 private:
  Bus& bus_;
  const Bus::TimerId timer_;
};

}  // namespace

CacheFill::CacheFill(Transfer& transfer, CacheKey key, uint32_t first, uint32_t count,
                     std::string pinned)
    : transfer_(transfer),
      key_(std::move(key)),
      first_(first),
      count_(count),
      pinned_(std::move(pinned)) {
  if (!pinned_.empty()) begin();  // also when every part is there already
}

void CacheFill::begin() {
  if (busy_ || refusal_) return;
  busy_ = true;
  scope_.spawn(work());
}

// A pin is worth any wait.
Task<void> CacheFill::await_room() {
  Bus& bus = transfer_.bench.bus;
  const Instant begun = bus.now();
  const Alarm alarm(bus, patience_, [this] { changed_.notify(); });
  while (is_full() && !refusal_ && (!pinned_.empty() || bus.now() - begun < patience_)) {
    DFS_AWAIT(changed_.wait());
  }
  patience_ -= std::min<Duration>(patience_, bus.now() - begun);
}

Task<void> CacheFill::add(uint32_t part, Payload bytes, uint32_t crc) {
  if (is_full() && !refusal_) DFS_AWAIT(await_room());
  if (refusal_ || is_full()) co_return;
  waiting_.push_back({part, std::move(bytes), crc});
  begin();
}

Task<void> CacheFill::work() {
  Result<void> outcome;
  if (object_ == nullptr) {
    outcome = DFS_AWAIT(admit());
  }
  while (outcome && !waiting_.empty()) {
    outcome = DFS_AWAIT(write());
    changed_.notify();
  }
  if (!outcome) {
    refusal_ = outcome.error();
    waiting_.clear();
    transfer_.bench.bus.log(Level::info, "content is not kept in the cache",
                            {{"why", refusal_->describe()}, {"trace", transfer_.options.trace}});
  }
  busy_ = false;
  changed_.notify();
}

Task<Result<void>> CacheFill::admit() {
  using Admission = Result<std::shared_ptr<CachedObject>>;
  for (uint32_t tries = 1;; ++tries) {
    const auto admission = std::make_shared<std::optional<Admission>>();
    DFS_AWAIT_OK(transfer_.on_pool(
        [admission, cache = transfer_.bench.cache, key = key_, first = first_, count = count_,
         pinned = pinned_] { *admission = cache->admit(key, first, count, pinned); }));
    const Admission& admitted = **admission;
    if (admitted) {
      object_ = *admitted;
      co_return Result<void>();
    }
    if (admitted.code() != Code::busy || tries == kBusyTriesMax) co_return admitted.error();
    DFS_AWAIT(sleep(transfer_.bench.bus, kBusyPause));
  }
}

// All that waits, in one job.
Task<Result<void>> CacheFill::write() {
  const auto batch = std::make_shared<std::vector<Waiting>>(std::move(waiting_));
  const auto outcome = std::make_shared<Result<void>>();
  waiting_.clear();
  writing_ = batch->size();
  const Result<void> ran = DFS_AWAIT(transfer_.on_pool([batch, outcome, object = object_] {
    for (Waiting& waiting : *batch) {
      if (*outcome) *outcome = object->keep(waiting.part, waiting.bytes.view(), waiting.crc);
      waiting.bytes = Payload();
    }
  }));
  writing_ = 0;
  if (!ran) co_return ran.error();
  co_return *outcome;
}

Task<void> CacheFill::finish() {
  Bus& bus = transfer_.bench.bus;
  const Alarm alarm(bus, kFinishMax, [this] {
    late_ = true;
    changed_.notify();
  });
  while (busy_ && !(late_ && pinned_.empty())) DFS_AWAIT(changed_.wait());
  // Whoever notified is still on the stack below us, and our owner may destroy us next.
  DFS_AWAIT(sleep(bus, Duration::zero()));
}

}  // namespace dfs
