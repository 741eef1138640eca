// What the log knows of the sealing keys (../sealing.md). It has only their ids.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "messages/crypto/join_token.h"
#include "messages/pool_keys.h"

namespace dfs {

inline std::string sealing_id_of(const std::string& secret) {
  return hash_of_token("zdfs id of a sealing key 1 " + secret).substr(0, 32);
}

struct RetiredSealingKey {
  std::string id;
  std::string cluster_key;  // public; the heads served with it when this key ended
  DFS_FIELDS(id, cluster_key)
};

// A cluster with its first key has no such row.
struct SealingRow {
  static constexpr bool kVersioned = false;
  std::string id = {};  // of the present key
  std::vector<RetiredSealingKey> retired = {};
  const RetiredSealingKey* find_retired(const std::string& key_id) const {
    const auto found = std::ranges::find(retired, key_id, &RetiredSealingKey::id);
    return found == retired.end() ? nullptr : &*found;
  }
  DFS_FIELDS(id, retired)
};

// All heads seal with another key from this entry on, and each encrypted pool gets a new key.
struct UseSealingKey {
  std::string id;
  std::vector<std::string> others = {};  // the ids of all other keys that the leader knows
  std::string cluster_key = {};
  std::vector<KeptKey> pool_keys = {};  // wrapped with the new key
  std::string by = {};                  // the user; empty: the leader itself
  DFS_NUMBERED_MESSAGE(UseSealingKey, 968, id, others, cluster_key, pool_keys, by)
};

namespace keys {
inline constexpr const char* kSealing = "current-sealing-key";
}  // namespace keys

}  // namespace dfs
