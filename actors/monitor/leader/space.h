// What takes the nodes' space, and how it comes back: the count, the word to the nodes about blocks
// that may go, and what a writer is told when space is short.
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
  // Whether a job makes room soon, if former versions hold so many bytes.
  using Relief = std::function<bool(uint64_t former_bytes)>;
  SpaceKeeper(const Leadership& head, Relief relief)
      : head_(head), relief_(std::move(relief)), count_timer_(head.bus), patience_(head.bus) {}

  // When the cluster knows its objects.
  void begin();
  // Nodes hear no more of objects that died.
  void stop_freeing() { freeing_.reset(); }
  // The holders of these groups will ask whether their blocks of the object may go.
  void free_blocks(ObjectId object, const std::vector<GroupId>& groups) {
    if (freeing_ != nullptr) freeing_->queue(object, groups);
  }
  // The same for an upload that has failed. Any group of its pool may have blocks.
  void free_blocks_in_pool(ObjectId object, PoolId pool);
  uint64_t drops_for(NodeId node) const { return freeing_ ? freeing_->drops_for(node) : 0; }
  // They do so now, or did a moment ago and have not told of the room yet.
  bool nodes_free_blocks() const { return freeing_ != nullptr && freeing_->makes_room(); }
  void stop();
  void refuse_waiting(const Error& error);

  // Answers GetSpace.
  void tell_report(const Envelope& envelope);
  // A writer for whom there is no room learns what would make some.
  void refuse_full(const Envelope& envelope, Error error, const Requester& who);

 private:
  using Answerer = std::function<void(const Envelope& asked, const SpaceReport& report)>;

  // What the tallies leave to a count; nothing if they tell all.
  std::optional<SpaceCount::Scope> scope_to_count() const;
  SpaceReport present_report() const;
  void with_count(const Envelope& envelope, Answerer answer);
  void go_on_counting();
  void answer_waiting();

  const Leadership& head_;
  const Relief relief_;
  std::unique_ptr<Freeing> freeing_;

  std::unique_ptr<SpaceCount> count_;  // under way
  LogIndex index_ = 0;                 // when it began
  int64_t time_ms_ = 0;
  Instant began_;
  JobTimer count_timer_;
  SpaceReport report_;  // of the last count; index 0: none yet
  Instant counted_;
  Duration took_{};
  std::vector<std::pair<Envelope, Answerer>> waiting_;  // for a count
  JobTimer patience_;
};

}  // namespace dfs
