// Runs the blocking calls of a Store on the pool of an actor, and repeats those that may pass.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/vault/store.h"
#include "broker/task.h"

namespace dfs::vault {

class Courier {
 public:
  explicit Courier(Bus& bus) : bus_(bus) {}

  // `work(store)` returns a Result. It may outlive the flow, so it must own what it uses.
  template <class Work, class Outcome = std::invoke_result_t<Work&, Store&>>
  Task<Outcome> call(std::shared_ptr<Store> store, Work work) {
    const auto outcome = std::make_shared<std::optional<Outcome>>();
    const Attempt attempt = [outcome, store, work = std::move(work)]() -> Result<void> {
      const Outcome& made = outcome->emplace(work(*store));
      return made ? Result<void>() : made.error();
    };
    DFS_AWAIT(repeat(attempt));
    co_return std::move(**outcome);
  }

  // Why the last request has failed; empty: the bucket has answered it.
  const std::string& trouble() const { return trouble_; }

 private:
  using Attempt = std::function<Result<void>()>;
  // A request keeps its place until its thread is free, also if its flow has ended.
  struct Places {
    size_t taken = 0;
    Signal freed;
  };

  Task<void> repeat(Attempt attempt);
  Task<void> run_in_place(std::function<void()> work);

  Bus& bus_;
  const std::shared_ptr<Places> places_ = std::make_shared<Places>();
  std::string trouble_;
};

// Flows that run beside each other, within a limit of their number and of their bytes.
class Parallel {
 public:
  Parallel(Bus& bus, size_t flows_max, uint64_t bytes_max = UINT64_MAX)
      : bus_(bus), flows_max_(flows_max), bytes_max_(bytes_max) {}

  bool has_room(uint64_t bytes) const {
    return flows_ == 0 || (flows_ < flows_max_ && bytes_ + bytes <= bytes_max_);
  }
  // Neither of these two returns on the stack of one of the flows.
  Task<void> await_room(uint64_t bytes = 0);
  Task<Result<void>> join();  // returns take_outcome()

  void start(Task<Result<void>> flow, uint64_t bytes = 0);
  bool has_failed() const { return !outcome_; }
  // The first error since the last call.
  Result<void> take_outcome() { return std::exchange(outcome_, {}); }
  void clear();  // ends all flows

 private:
  Task<void> drive(Task<Result<void>> flow, uint64_t bytes);

  Bus& bus_;
  const size_t flows_max_;
  const uint64_t bytes_max_;
  size_t flows_ = 0;
  uint64_t bytes_ = 0;
  Result<void> outcome_;
  Signal ended_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::vault
