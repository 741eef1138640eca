// The two halves of the CSI driver. Each serves until a signal comes.
#pragma once

#include <string>

#include "cli/kube/common/credentials.h"

namespace dfs::kube {

struct DriverOptions {
  std::string name = "zdfs.csi";
  std::string root = "/kubernetes";
  SecretFolder secret = {"/etc/zdfs-kube/secret", "zdfs-driver"};
  std::string socket;                        // of the controller
  std::string node;                          // its name in Kubernetes
  std::string kubelet = "/var/lib/kubelet";  // the same path on the node and here
  std::string mount_program = "/usr/sbin/mount.zdfs";
};

Result<void> serve_controller(const DriverOptions& options);
Result<void> serve_node(const DriverOptions& options);

}  // namespace dfs::kube
