// What the driver does for the running mounts of its node, every few seconds.
#pragma once

#include "cli/kube/common/cluster_link.h"
#include "cli/kube/node/mount_house.h"

namespace dfs::kube {

class Upkeep {
 public:
  // `program` is the mount.zdfs of this image.
  Upkeep(const MountHouse& house, ClusterLink& link, std::string root, std::string program)
      : house_(house), link_(link), root_(std::move(root)), program_(std::move(program)) {}

  // Makes the house ready for mounts. It needs no cluster.
  Result<void> begin();
  // Renews the token and the name service, and copies the logs of the mounts.
  void renew_files() const;
  // Gives the mounts the program of this image, once the heads have its feature level.
  void upgrade();

 private:
  const MountHouse& house_;
  ClusterLink& link_;
  const std::string root_;
  const std::string program_;
  bool is_installed_ = false;
  std::string told_;
};

}  // namespace dfs::kube
