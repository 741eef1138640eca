// Follows the changes of other clients, for the option `notify` (notify.md).
#pragma once

#include "actors/mount/echo_plans.h"

namespace dfs::mount {

class ChangeFollower {
 public:
  static constexpr Duration kPollPause = std::chrono::milliseconds(200);

  // `perform` fails with ENODEV while it cannot reach the mount. `rest` lets go of the mount.
  ChangeFollower(FileSystem& system, EchoPlans::Perform perform, std::function<void()> rest);

  Task<Result<void>> check_heads();  // whether they tell of changes
  void start();                      // a successor goes on where its predecessor was
  void stop() { scope_.clear(); }
  // For a few seconds, no echo holds the mount.
  void pause();
  const EchoPlans& plans() const { return plans_; }

 private:
  Task<Result<NameChanges>> ask();
  Task<void> run();
  Task<Result<bool>> follow();
  Task<int> perform(Echo echo);
  Task<Result<void>> compare_all();
  Task<Result<void>> compare(Ino directory, const EchoPlans::NamesByDirectory& names);
  void advance(LogIndex index);

  FileSystem& system_;
  MountCommon& common_;
  const EchoPlans::Perform perform_;
  const std::function<void()> rest_;
  EchoPlans plans_;
  LogIndex since_ = 0;
  Note note_;
  Instant paused_until_;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs::mount
