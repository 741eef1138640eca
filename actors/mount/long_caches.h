// Lets the kernel keep regular files and listings for as long as a lease covers them. So a repeated
// stat(2) or readdir(3) does not even reach the mount.
#pragma once

#include <deque>
#include <set>
#include <unordered_map>

#include "actors/mount/common.h"
#include "actors/mount/kernel_names.h"

namespace dfs::mount {

class LongCaches {
 public:
  static constexpr Duration kLasts = std::chrono::hours(1);

  LongCaches(MountCommon& common, KernelNames& names);
  ~LongCaches() { common_.bus.cancel(timer_); }

  // True if the kernel may keep the name and these attributes for kLasts.
  bool lend(Ino directory, const std::string& name, const InodeInfo& info);
  // The kernel has the name already, and no attributes that are out of date.
  bool is_lent(const InodeInfo& info);
  // The lease has ended, and the kernel may still have the name. So the heads must check it.
  bool is_overdue(Ino ino) const { return overdue_.contains(ino); }

  // At most one open directory at a time fills the kernel's cache. False: this is not the one.
  bool begin_listing(Ino directory);
  void end_listing(Ino directory) { listings_.erase(directory); }
  // The names that the kernel has kept from an earlier listing. Null: it must drop what it has.
  const Listing* kept_listing(Ino directory);

  // For what a predecessor has left in the kernel.
  void take_back(Ino ino);
  void continue_listing(Ino directory) { listings_.insert(directory); }

  void tick();

 private:
  struct Ending {
    Instant due;
    std::vector<Ino> inos;
  };
  bool is_allowed() const;
  bool has_room();
  Task<void> drop_attributes(std::vector<Ino> inos);
  Task<void> expire_names();
  Task<void> expire_names_of(std::vector<Ino> inos);

  MountCommon& common_;
  KernelNames& names_;
  std::deque<std::pair<Ino, Instant>> lent_;  // the oldest first; some have ended
  std::vector<Ino> ended_;
  std::deque<Ending> endings_;
  std::unordered_map<Ino, uint32_t> overdue_;  // how often they are in the two lists above
  std::set<Ino> listings_;
  bool expiring_ = false;
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::mount
