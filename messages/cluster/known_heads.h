// How clients learn where the heads are. It costs no round trip.
//
//   anyone → monitor:  any request, with Header::known_heads
//   monitor → sender:  HeadsNews, if the sender knows other heads; then the reply
#pragma once

#include <string>
#include <vector>

#include "messages/message.h"

namespace dfs {

inline constexpr uint64_t kNoHeadsKnown = 1;  // for Header::known_heads
inline constexpr size_t kKnownHeadsMax = 64;

// The heads that the cluster has now. It has the request number 0, and nobody answers it.
struct HeadsNews {
  std::string cluster;
  uint64_t stamp = 0;  // stands for the cluster and this list
  std::vector<std::string> brokers = {};
  const char* invalid() const {
    if (cluster.size() > kNameBytesMax) return "cluster is long";
    if (brokers.size() > kKnownHeadsMax) return "there are more than 64 brokers";
    for (const std::string& broker : brokers) {
      if (broker.size() > kAddressBytesMax) return "a broker is long";
    }
    return nullptr;
  }
  DFS_MESSAGE(HeadsNews, cluster, stamp, brokers)
};

}  // namespace dfs
