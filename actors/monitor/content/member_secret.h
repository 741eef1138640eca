// The secret for proof_of_member() (messages/packs/pack_format.h).
#pragma once

#include "actors/monitor/rows/rows.h"

namespace dfs {

// A rebuild counts small objects from 1 again. So a proof holds only for tables with one origin:
// else an older backup would take another file's bytes for those of its own object.
inline Result<std::string> member_secret(Rows& rows, std::string archive_secret) {
  DFS_VALUE(const ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  append_u64(archive_secret, static_cast<uint64_t>(cluster.created_ms));
  return archive_secret;
}

}  // namespace dfs
