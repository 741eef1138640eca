// What a cluster tells of its vault (cluster/vault.h). It is a part of ClusterStatus.
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

// The values of VaultStatus::role.
inline constexpr const char* kVaultWriter = "writer";
inline constexpr const char* kVaultRehearsal = "rehearsal";  // the cluster only reads the vault
inline constexpr const char* kVaultReplaced = "replaced";    // it has points of another cluster

// Only the leader knows `age_ms`, `current`, `bytes_per_second` and `trouble`.
struct VaultStatus {
  std::string role = {};  // empty: the cluster has no vault
  std::string address = {};
  std::string endpoint = {};
  uint64_t keep_ms = 0;
  uint64_t every_ms = 0;
  uint64_t patience_ms = 0;
  bool history = false;
  std::vector<std::string> pools_left_out = {};
  LogIndex point_index = 0;  // of the newest point; 0: there is none yet
  int64_t point_ms = 0;
  uint64_t age_ms = 0;   // of the oldest change that the newest point lacks
  bool current = false;  // it lacks no change, and any doubt is only about the kit
  uint64_t objects = 0;  // in the bucket, with those that only older points need
  uint64_t bytes = 0;    // of these objects, before compression
  uint64_t backlog_objects = 0;
  uint64_t backlog_bytes = 0;
  uint64_t bytes_per_second = 0;    // to and from the bucket
  uint64_t unreadable_objects = 0;  // the newest point lacks them
  int64_t checked_ms = 0;           // when the last check ended
  uint64_t away_objects = 0;        // after a restore: they are not on the nodes yet
  uint64_t away_bytes = 0;
  uint64_t lost_objects = 0;  // after a restore: the vault does not have them
  std::string trouble = {};
  // Why a restore may not give the newest point, and what to do. A removed vault has one too.
  std::string doubt = {};
  uint64_t timeline = 0;               // the `writer` of new points
  uint64_t lost_points = 0;            // the last check has dropped them from the list
  int64_t rehearsed_ms = 0;            // when the cluster last tried to load a point; 0: never
  std::string rehearsal_failure = {};  // of that try
  DFS_FIELDS(role, address, endpoint, keep_ms, every_ms, patience_ms, history, pools_left_out,
             point_index, point_ms, age_ms, current, objects, bytes, backlog_objects, backlog_bytes,
             bytes_per_second, unreadable_objects, checked_ms, away_objects, away_bytes,
             lost_objects, trouble, doubt, timeline, lost_points, rehearsed_ms, rehearsal_failure)
};

}  // namespace dfs
