// How the cluster is, as the head that leads knows it, or any head while none does.
#pragma once

#include "cli/commands.h"

namespace dfs::cli {

struct StatusView {
  ClusterStatus status;
  HeadsView heads;
  bool led = true;
};

Result<StatusView> ask_status(Context& context);

}  // namespace dfs::cli
