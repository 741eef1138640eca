// Questions to outside servers wait for their turn, and run on the pool.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "actors/accounts/outside/outside.h"
#include "broker/task.h"
#include "messages/fair_share.h"
#include "messages/remembered.h"

namespace dfs::lock {

class OutsideServer {
 public:
  static constexpr size_t kWaitingMax = 64;  // more are `busy`

  explicit OutsideServer(Bus& bus) : bus_(bus) {}
  ~OutsideServer() { bus_.cancel(wake_timer_); }
  OutsideServer(const OutsideServer&) = delete;
  OutsideServer& operator=(const OutsideServer&) = delete;

  // When a question finds the server away, all waiting questions get that error at once.
  // A `party` gets only its share of the places to wait. The heads themselves name none.
  Task<Result<void>> ask(std::function<Result<void>()> question, std::string party = {});

 private:
  Bus& bus_;
  size_t running_ = 0;
  FairShares waiting_;
  uint64_t absences_ = 0;
  Error absence_;                // the latest
  std::optional<Instant> told_;  // in the log
  Signal turn_over_;
  Bus::TimerId wake_timer_ = 0;
};

// The users of the directory who logged in last. If it shows none of them, it may be incomplete.
class Witnesses {
 public:
  static constexpr size_t kMax = 16;

  void add(const std::string& name) {
    std::erase(names_, name);
    names_.push_front(name);
    if (names_.size() > kMax) names_.pop_back();
  }
  const std::deque<std::string>& names() const { return names_; }

 private:
  std::deque<std::string> names_;
};

// A client repeats a request that takes long. The server must get the question only once: it counts
// wrong passwords, and it redeems a code only once.
class RepeatedLogIns {
 public:
  static constexpr size_t kRepetitionsMax = 16;  // that wait for one answer; more are `busy`
  static constexpr Duration kKept = std::chrono::seconds(15);  // a good answer

  explicit RepeatedLogIns(Bus& bus) : bus_(bus) {}

  // Runs `question`, or gives the answer that the request with this key got.
  Task<Vouched> once(std::string key, Task<Vouched> question);

 private:
  struct UnderWay {
    std::optional<Vouched> answer;
    size_t repetitions = 0;
    Signal answered;
  };

  Bus& bus_;
  std::map<std::string, std::shared_ptr<UnderWay>> under_way_;
  Remembered<std::pair<Instant, Person>> answered_{256};
};

}  // namespace dfs::lock
