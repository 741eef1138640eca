#include "actors/vault/courier.h"

#include "actors/vault/settings.h"
#include "broker/backoff.h"

namespace dfs::vault {

namespace {

constexpr int kCourierAttempts = 6;
constexpr Backoff kCourierPauses(std::chrono::milliseconds(100), std::chrono::seconds(2));
constexpr Duration kPoolIsFull = std::chrono::milliseconds(5);

}  // namespace

Task<void> Courier::repeat(Attempt attempt) {
  Backoff pauses = kCourierPauses;
  const auto outcome = std::make_shared<Result<void>>();
  for (int attempts = 1;; ++attempts) {
    DFS_AWAIT(run_in_place([outcome, attempt] { *outcome = attempt(); }));
    const bool may_pass = outcome->code() == Code::unavailable;
    trouble_ = may_pass ? outcome->error().text : "";
    if (!may_pass || attempts == kCourierAttempts) co_return;
    DFS_AWAIT(sleep(bus_, pauses.next_with_jitter(bus_.random())));
  }
}

Task<void> Courier::run_in_place(std::function<void()> work) {
  while (true) {
    while (places_->taken == kRequestsMax) DFS_AWAIT(places_->freed.wait());
    Completion<bool> done;
    const Result<void> queued = bus_.run(work, [places = places_, fire = done.fire()] {
      --places->taken;
      places->freed.notify();
      fire(true);
    });
    if (queued) {
      ++places_->taken;
      [[maybe_unused]] const bool ended = co_await done;
      co_return;
    }
    DFS_AWAIT(sleep(bus_, kPoolIsFull));
  }
}

Task<void> Parallel::await_room(uint64_t bytes) {
  while (!has_room(bytes)) {
    DFS_AWAIT(ended_.wait());
    DFS_AWAIT(sleep(bus_, Duration::zero()));
  }
}

Task<Result<void>> Parallel::join() {
  while (flows_ > 0) {
    DFS_AWAIT(ended_.wait());
    DFS_AWAIT(sleep(bus_, Duration::zero()));
  }
  co_return take_outcome();
}

void Parallel::start(Task<Result<void>> flow, uint64_t bytes) {
  ++flows_;
  bytes_ += bytes;
  scope_.spawn(drive(std::move(flow), bytes));
}

void Parallel::clear() {
  scope_.clear();
  flows_ = 0;
  bytes_ = 0;
}

Task<void> Parallel::drive(Task<Result<void>> flow, uint64_t bytes) {
  Result<void> outcome = co_await flow;
  if (outcome_) outcome_ = std::move(outcome);
  --flows_;
  bytes_ -= bytes;
  ended_.notify();
}

}  // namespace dfs::vault
