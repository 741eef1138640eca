// The leader gives groups without data to the nodes that suit them best now.
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "actors/monitor/leader/leadership.h"

namespace dfs {

class Regrouping {
 public:
  // `uploading`: whether any upload is under way. `done`: the log has taken SetGroups, or has not.
  Regrouping(const Leadership& head, std::function<bool()> uploading,
             std::function<void(const Result<Outcome>&)> done)
      : head_(head), uploading_(std::move(uploading)), done_(std::move(done)), timer_(head.bus) {}

  void stop() { timer_.cancel(); }

  // Groups may have to change.
  void soon();
  // What was to happen soon happens now.
  void hurry();
  // Tries again what an upload or a failure has held up. The caller repeats it.
  void look_again();
  bool proposing() const { return proposing_; }  // SetGroups is on its way into the log
  bool is_pending() const { return proposing_ || timer_.is_set(); }

  // An upload was sent to the group.
  void note_plan(GroupId group) { planned_[group] = head_.bus.now(); }
  std::vector<GroupView> groups_to_place() const;

 private:
  void regroup();

  const Leadership& head_;
  const std::function<bool()> uploading_;
  const std::function<void(const Result<Outcome>&)> done_;
  JobTimer timer_;
  bool proposing_ = false;
  std::map<GroupId, Instant> planned_;  // groups handed to uploads, and when last
  Instant again_ = Instant::max();      // groups that were in such use may change then
};

}  // namespace dfs
