// What takes the nodes' space, and how it comes back: the count, what the leader does by itself
// when space is short, and what a writer is told then.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "actors/monitor/history/space_count.h"
#include "actors/monitor/leader/freeing.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

class SpaceKeeper {
 public:
  explicit SpaceKeeper(const Leadership& head)
      : head_(head), count_timer_(head.bus), patience_(head.bus), yield_timer_(head.bus) {}

  // When the cluster knows its objects.
  void begin();
  // Nodes hear no more of objects that died.
  void stop_freeing() { freeing_.reset(); }
  // Of a layout that an object has left.
  void free_blocks(const Layout& layout) {
    if (freeing_ != nullptr) freeing_->queue(layout.object, layout.all_groups());
  }
  void stop();
  void refuse_waiting(const Error& error);

  // Answers GetSpace.
  void tell_report(const Envelope& envelope);
  // A writer for whom there is no room learns what would make some.
  void refuse_full(const Envelope& envelope, Error error, const Requester& who);
  // What the snapshot kept may go now.
  void snapshot_deleted() { yielded_up_to_.bytes.clear(); }

 private:
  struct Room {
    uint64_t total = 0;
    uint64_t free = 0;
  };
  using Answerer = std::function<void(const Envelope& asked)>;

  void with_count(const Envelope& envelope, Answerer answer);
  void go_on_counting();
  void answer_waiting();
  std::optional<Room> room() const;
  bool is_short(const Room& now) const;
  bool makes_room() const;
  void yield_history();
  bool any_history_after(const std::string& key);

  const Leadership& head_;
  std::unique_ptr<Freeing> freeing_;

  std::unique_ptr<SpaceCount> count_;  // under way
  LogIndex index_ = 0;                 // when it began
  int64_t time_ms_ = 0;
  Instant began_;
  JobTimer count_timer_;
  SpaceReport report_;  // index 0: none yet
  Instant counted_;
  Duration took_{};
  std::vector<std::pair<Envelope, Answerer>> waiting_;  // for a count
  JobTimer patience_;

  JobTimer yield_timer_;
  bool yielding_ = false;  // YieldHistory is on its way into the log
  Instant yield_again_;
  Instant yielded_;          // when that last freed something
  uint64_t yield_left_ = 0;  // bytes of one copy that are still to be freed
  Blob yielded_up_to_;       // YieldHistory::after
};

}  // namespace dfs
