// The log entry with which the leader tries an idle log.
#pragma once

#include "actors/monitor/rows/commands.h"

namespace dfs {

class VersionedRows;

// It changes no row and has no event. The vault needs no point for it.
struct ProbeLog {
  DFS_NUMBERED_MESSAGE(ProbeLog, 566)
};

inline Result<Done> probe_log(VersionedRows&, const ProbeLog&) {
  return Done{};
}

}  // namespace dfs
