// The Workbench of an actor that has no Client: a head or a storage node.
#pragma once

#include "actors/client/transfers/transfer.h"

namespace dfs {

struct BareBench {
  static constexpr Duration kDeadline = std::chrono::seconds(10);

  Workbench bench() {
    return {bus,          calls,     buffers, spare_plan,   locks,
            random_bytes, kDeadline, nullptr, cluster_name, joiner};
  }

  Bus& bus;
  Calls& calls;
  const RandomBytes& random_bytes;
  PartBuffers buffers = {};
  SparePlan spare_plan{calls, bus, random_bytes};
  Locks locks{bus, calls, kDeadline};
  ClusterName cluster_name{bus, calls};
  ChangeJoiner joiner{bus, calls, false};
};

}  // namespace dfs
