// The mounts of this machine, as the kernel lists them.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace dfs::cli {

// A source is "zdfs:/PATH". Tools would take a bare path for one of this machine.
inline constexpr const char* kSourceMark = "zdfs:";

// A bare path is a source too.
std::string path_of_source(const std::string& source);

struct LocalMount {
  std::string path;  // in the cluster
  std::string directory;
  std::string device;  // "0:52"
  bool suid = false;
  bool dev = false;
  bool read_only = false;
};

// The mounts of ZDFS. Neither function touches a mount, so both work when it is dead.
std::vector<LocalMount> local_mounts();
std::optional<LocalMount> mount_at(const std::string& directory);

// Whether the root of a file system is mounted there, and not one of its directories.
bool is_whole_file_system(const std::string& mount_point);
// What is mounted there, such as "/dev/sda1"; empty if it is no mount point.
std::string source_of_mount(const std::string& mount_point);

}  // namespace dfs::cli
