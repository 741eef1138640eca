// Makes the system calls of echoes. They wait for this mount, so each runs on another thread.
#pragma once

#include <array>
#include <atomic>
#include <optional>
#include <span>

#include "actors/mount/echo.h"
#include "actors/mount/kept/kernel_calls.h"
#include "actors/mount/lane_threads.h"

namespace dfs::mount {

class EchoThreads {
 public:
  // Then the echo goes on alone. It waits for a lock that the call of a program holds.
  static constexpr Duration kEchoWaitMax = std::chrono::seconds(2);

  struct Running {
    Echo echo;
    std::vector<CachedName> looked_up = {};  // names of its ways that the kernel has asked for
  };

  // `numbers` are in kept memory: the thread of each echo that runs, or 0. A successor must not
  // take the requests of a predecessor's echo for real ones.
  EchoThreads(Bus& bus, Watching& watching, KernelCalls::EchoNumbers& numbers)
      : bus_(bus), threads_(bus, watching), numbers_(numbers) {}

  void aim_at(std::string mount_point, uint64_t device);
  // The errno of the call, or 0. ENODEV: the mount point does not show this mount.
  Task<int> perform(Echo echo);
  // Lets go of the mount, so that it can be unmounted.
  void rest();
  bool is_idle() const { return !root_ && threads_.is_idle(); }

  bool has(uint32_t pid) const;
  Running* running(uint32_t pid);  // null for the thread of a predecessor

 private:
  struct Root;
  std::optional<size_t> free_place();

  Bus& bus_;
  LaneThreads threads_;
  KernelCalls::EchoNumbers& numbers_;
  std::array<std::optional<Running>, KernelCalls::kEchoesMax> running_;
  std::string mount_point_;
  uint64_t device_ = 0;
  std::shared_ptr<Root> root_;
};

}  // namespace dfs::mount
