#include "cli/daemon/examiner.h"

#include <mntent.h>

#include <array>

#include "broker/recent_log.h"
#include "cli/daemon/mounts.h"
#include "cli/local/broker_doors.h"
#include "cli/parsing/exit_codes.h"

namespace dfs::cli {

namespace {

constexpr Duration kExaminerKnocks = std::chrono::seconds(3);

std::string why_unsynced(const mntent& mount) {
  const std::string type = mount.mnt_type;
  if (type == "tmpfs" || type == "ramfs" || type == "devtmpfs") return " is in memory, on " + type;
  for (const char* option :
       {"nobarrier", "barrier=0", "fsync_mode=nobarrier", "volatile", "fsync=volatile"}) {
    if (::hasmntopt(&mount, option) != nullptr) return std::string(" is mounted with ") + option;
  }
  return {};
}

// Empty if a sync there reaches the disk, as far as the mount table tells.
std::string why_unsynced(const std::string& directory) {
  FILE* const table = ::setmntent("/proc/self/mounts", "re");
  if (table == nullptr) return {};
  const std::string point = mount_of(directory);
  std::string why;
  mntent mount{};
  std::array<char, 16'384> line{};
  while (::getmntent_r(table, &mount, line.data(), line.size()) != nullptr) {
    if (point == mount.mnt_dir) why = why_unsynced(mount);  // the last mount covers the others
  }
  ::endmntent(table);
  return why.empty() ? why : directory + why;
}

}  // namespace

Examiner examiner_of(std::vector<std::string> data_directories) {
  return [directories = std::move(data_directories)](const ExamineMachine& request) {
    if (request.only_log) return MachineFacts{version_number(), {}, {}, 0, 0, recent_log().lines()};
    MachineFacts facts{version_number(), closed_doors(request.endpoints, kExaminerKnocks), {}};
    for (const std::string& directory : directories) {
      if (std::string why = why_unsynced(directory); !why.empty()) facts.unsynced.push_back(why);
    }
    return facts;
  };
}

}  // namespace dfs::cli
