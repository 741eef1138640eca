// Turns the change of another client into echoes (notify.md). It decides by what the kernel knows.
#pragma once

#include <functional>
#include <map>

#include "actors/mount/echo.h"
#include "actors/mount/file_system.h"

namespace dfs::mount {

class EchoPlans {
 public:
  // A writer has not said that it has closed the file. So long after its last commit, it counts as
  // closed. A writer that goes on commits sooner.
  static constexpr Duration kCountsAsClosed = std::chrono::seconds(7);
  static constexpr size_t kUnfinishedMax = 4096;
  static constexpr size_t kOwnNamesMax = 64 * 1024;

  // It returns the errno of the echo, or 0. ECANCELED: the kernel's names have changed meanwhile.
  using Perform = std::function<Task<int>(Echo)>;
  EchoPlans(FileSystem& system, Perform perform);

  Task<void> tell(NameChange change);
  Task<void> close_idle_files();
  // For a name that the kernel has, and the cluster no longer. `names`: all that the kernel has.
  using NamesByDirectory = std::multimap<Ino, CachedName>;
  NamesByDirectory names_by_directory() const;
  Task<void> tell_gone(CachedName name, LogIndex index, const NamesByDirectory& names);

  // The kernel has told its watchers of a later change of this name, by a program of this machine.
  bool is_overtaken(const NameIn& name, LogIndex index) const;
  void forget_until(LogIndex index);  // no earlier change will come

 private:
  struct Unfinished {
    NameChange change;
    Instant due;
  };

  bool knows(Ino directory) const;
  bool concerns_kernel(const NameChange& change) const;
  bool can_be_real(const InodeInfo& inode) const;
  Ino phantom_for(const InodeInfo& inode);
  Ino ended_or(Ino other, const InodeInfo& inode) const;
  std::optional<NameIn> place_of(const ChangedName& name, const NameChange& change);
  std::optional<NameIn> reachable_name(Ino ino) const;
  NameIn elsewhere(Ino ino);
  EchoWay way_to(const NameIn& name, Ino found);

  Task<void> repeat(NameChange change);
  Task<void> tell_made(NameChange change);
  bool is_in_use(const std::optional<NameIn>& place, const InodeInfo& inode) const;
  Task<void> step_aside(NameChange change, NameIn place);
  Task<void> step_back(NameChange change, NameIn place);
  Task<void> tell_written(NameChange change);
  Task<void> end_earlier_generations(NameChange change);
  Task<void> await_close(NameChange change);
  Task<void> tell_closed(Ino ino);
  Task<void> tell_each_name(EchoCall call, NameChange change);
  Task<void> tell_other_names(NameChange change, ChangedName except);
  Task<void> tell_removed(NameChange change);
  Task<void> visit_target(NameChange change);
  Task<void> tell_moved(NameChange change);
  Task<void> send(EchoCall call, NameChange change, EchoWay way, EchoWay to = {}, Node node = 0);
  Task<void> empty_elsewhere();

  FileSystem& system_;
  MountCommon& common_;
  KernelNames& names_;
  const Perform perform_;
  uint64_t phantoms_;
  bool was_cancelled_ = false;
  std::set<std::string> elsewhere_;  // the names in use there
  LruList<Ino, Unfinished> unfinished_;
  std::map<NameIn, LogIndex> own_names_;
};

}  // namespace dfs::mount
