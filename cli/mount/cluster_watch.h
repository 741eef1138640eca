// Notices when the file of a mount names other brokers or keys for its cluster.
#pragma once

#include <optional>
#include <string>

#include "broker/bus.h"
#include "messages/cluster/servers.h"

namespace dfs::cli {

class ClusterWatch {
 public:
  // The brokers and keys in the file, if they differ from those in `used`, and a head with the same
  // cluster id has answered by them. It may block for two seconds.
  std::optional<ClusterCard> look(const std::string& file, const ClusterCard& used);

 private:
  ClusterCard foreign_;  // another cluster has answered by these
  Instant next_question_ = {};
};

}  // namespace dfs::cli
