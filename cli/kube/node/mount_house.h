// The place where the mounts of a node live, apart from each container. It is a tmpfs in the
// plugin's directory, so it outlives the driver and ends with the node.
//
//   root/        what a mount sees as /: mount.zdfs, its libraries, the token, resolv.conf
//   volumes/ID/  the mount point and the log of one volume; its mount sees it as /volume
#pragma once

#include <string>
#include <vector>

#include "cli/kube/common/credentials.h"

namespace dfs::kube {

// As a mount sees them.
inline constexpr const char* kHouseProgram = "/bin/mount.zdfs";
inline constexpr const char* kHouseToken = "/etc/token";
inline constexpr const char* kHouseCluster = "/etc/cluster.conf";
// In the folder of a volume.
inline constexpr const char* kFolderMountPoint = "/mount";
inline constexpr const char* kFolderInode = "/inode";      // of the directory that is mounted
inline constexpr const char* kFolderLock = "/lock";        // the process that starts a mount has it
inline constexpr const char* kFolderSaid = "/said";        // what the last start has printed
inline constexpr const char* kFolderWarning = "/warning";  // why the mount ends with the driver

class MountHouse {
 public:
  explicit MountHouse(std::string plugin_directory) : plugin_(std::move(plugin_directory)) {}

  const std::string& plugin_directory() const { return plugin_; }
  std::string root() const { return plugin_ + "/mounts/root"; }
  // On the node's disk. It gets the files that a mount could not commit.
  std::string rescued() const { return plugin_ + "/rescued"; }
  std::string folder_of(const std::string& handle) const;
  std::vector<std::string> folders() const;

  // Mounts the tmpfs, unless an earlier driver has done that.
  Result<void> open() const;
  bool has_program() const;
  Result<bool> has_this_program(const std::string& program) const;
  // Running mounts upgrade themselves when the program is new. So it comes after its libraries.
  Result<void> install(const std::string& program) const;
  Result<void> renew_name_service() const;
  // Running mounts follow these files.
  Result<void> renew_credentials(const Credentials& credentials) const;

 private:
  std::string plugin_;
};

}  // namespace dfs::kube
