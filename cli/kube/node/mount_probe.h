// Asks mounts how they are doing. A mount whose processes stand still keeps the caller waiting, so
// each question runs on a thread of its own. One mount has at most one such thread.
#pragma once

#include <sys/statvfs.h>

#include <future>
#include <map>
#include <mutex>

#include "actors/mount/status/mount_status.h"
#include "broker/bus.h"
#include "cli/local/mount_table.h"

namespace dfs::kube {

struct MountLook {
  mount::MountStatus status;
  struct statvfs space = {};
};

// Any thread may call any method.
class MountProbe {
 public:
  // Errors: `io_error`, the mount is dead; `timeout`, it is only slow.
  Result<MountLook> look(const cli::LocalMount& mounted, Duration longest,
                         const char* question = mount::kStatusXattr);
  // Waits until the mount has sent all changes of closed files. False if the time was too short.
  bool drain(const cli::LocalMount& mounted, Duration longest);

 private:
  std::mutex guard_;
  std::map<std::string, std::shared_future<Result<MountLook>>> asked_;  // by device
};

// What is wrong with a volume, and what to do. Empty: nothing.
std::string trouble_of(const Result<MountLook>& look);

}  // namespace dfs::kube
