// Follows the changes of other clients, for the option `notify` (notify.md).
#pragma once

#include "actors/mount/echo_plans.h"

namespace dfs::mount {

class ChangeFollower {
 public:
  static constexpr Duration kPollPause = std::chrono::milliseconds(200);
  static constexpr Duration kEntryWaitMax = std::chrono::seconds(1);
  static constexpr size_t kEarlyMax = 64 * 1024;

  // `perform` fails with ENODEV while it cannot reach the mount. `rest` lets go of the mount.
  ChangeFollower(FileSystem& system, EchoPlans::Perform perform, std::function<void()> rest);

  Task<Result<void>> check_heads();  // whether they tell of changes
  void start();                      // a successor goes on where its predecessor was
  void stop() { scope_.clear(); }
  // For a few seconds, no echo holds the mount.
  void pause();
  const EchoPlans& plans() const { return plans_; }

  // The kernel has found this directory before a possible echo of its name. That echo moves it for
  // a moment, which getcwd(2) would show. So a program enters it only afterwards.
  bool is_early(Ino directory) const { return early_.contains(directory); }
  bool is_within_early(Ino directory) const;
  Task<void> await_echoes_above(Ino directory);  // for kEntryWaitMax at most

 private:
  Task<Result<NameChanges>> ask();
  Task<void> run();
  Task<Result<bool>> follow();
  Task<int> perform(Echo echo);
  Task<Result<void>> compare_all();
  Task<Result<void>> compare(Ino directory, const EchoPlans::NamesByDirectory& names);
  void advance(LogIndex index);
  void note_found(const CachedName& name, LogIndex index);
  void note_caught_up();

  FileSystem& system_;
  MountCommon& common_;
  const EchoPlans::Perform perform_;
  const std::function<void()> rest_;
  EchoPlans plans_;
  LogIndex since_ = 0;
  Note note_;
  Instant paused_until_;
  uint64_t polls_ = 0;
  std::map<Ino, uint64_t> early_;  // each with the polls that had begun when it was found
  size_t waiting_ = 0;             // programs
  bool lags_ = false;              // a program has waited in vain, so no other one waits
  Signal wanted_;
  Signal caught_up_;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs::mount
