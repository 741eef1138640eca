// Threads for system calls that may wait for the mount itself, such as a notice about a page that a
// read has locked. The pool of the client would not do: a few such calls would take all its
// threads, which the reads need too.
//
// The works of one lane run in their order. A lane that waits holds one thread, and delays no
// other lane. A thread ends when it has been idle for a while.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>

#include "broker/task.h"
#include "broker/watching.h"

namespace dfs::mount {

// All of it on the thread of the bus. Its end does not wait for a work.
class LaneThreads {
 public:
  using LaneId = std::pair<uint8_t, uint64_t>;  // a kind, and a number
  static constexpr size_t kBusyMax = 4;         // threads, while none of them waits
  static constexpr size_t kThreadsMax = 16 * 1024;
  static constexpr Duration kWaitsAfter = std::chrono::milliseconds(20);

  LaneThreads(Bus& bus, Watching& watching);
  ~LaneThreads();
  LaneThreads(const LaneThreads&) = delete;
  LaneThreads& operator=(const LaneThreads&) = delete;

  // `work` must own what it uses. `done` follows on the thread of the bus.
  void start(LaneId lane, std::function<void()> work, std::function<void()> done);
  bool is_idle() const { return lanes_.empty(); }
  size_t works_in(LaneId lane) const;

 private:
  struct Exchange;
  struct Work {
    std::function<void()> run;
    std::function<void()> done;
  };
  void hand_out();
  void look_for_waits();
  void collect();

  Bus& bus_;
  Watching& watching_;
  const std::shared_ptr<Exchange> exchange_;
  std::map<LaneId, std::deque<Work>> lanes_;
  std::deque<LaneId> ready_;           // their first work needs a thread
  std::map<LaneId, Instant> running_;  // since when
  size_t running_max_ = kBusyMax;
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::mount
