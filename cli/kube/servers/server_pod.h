// The first process of a server's pod. It founds or joins, and runs `dfsd server` as its child.
#pragma once

#include <string>

#include "cli/kube/servers/release.h"
#include "messages/result.h"

namespace dfs::kube {

struct ServerPodOptions {
  Release release;
  std::string pod;
  std::string host;      // the machine, for the placement of copies
  std::string address;   // of the pod; kubelet sends its probes there
  std::string revision;  // of the pod, as its StatefulSet names it
  std::string node;
  std::string zone_label;  // that label of the node is the rack; empty: none
  std::string root;
  std::string disk = "/var/lib/zdfs";
  std::string settings;  // the folders with these keys; empty: none
  std::string vault;
  bool restores = false;
};

// Returns the exit status of dfsd.
Result<int> run_server_pod(const ServerPodOptions& options);

}  // namespace dfs::kube
