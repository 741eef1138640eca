// The conversation "change of the sealing key" (actors/monitor/sealing.md).
//
//   administrator → monitor:  ChangeSealingKey → SealingKeyChanged
//   head → head:              ShareSealingKeys → SharedSealingKeys
#pragma once

#include "messages/sealing_keys.h"

namespace dfs {

inline const char* invalid_sealing_keys(const Blob& secret, const std::vector<Blob>& ring) {
  const auto is_long = [](const Blob& key) { return key.bytes.size() > kNameBytesMax; };
  if (is_long(secret) || std::ranges::any_of(ring, is_long)) return "a key is long";
  return ring.size() > kSealingKeysMax ? "there are more than 64 keys" : nullptr;
}

// Each head has the key on its disk, and seals with it.
struct SealingKeyChanged {
  DFS_NUMBERED_MESSAGE(SealingKeyChanged, 651)
};
// Gives all heads a new sealing key. It can be repeated. Errors: `conflict`, a head does not take
// the key now; `invalid`, the cluster cannot take this key.
struct ChangeSealingKey {
  Blob secret = {};             // 64 hex digits; empty: only try whether each head could store one
  std::vector<Blob> ring = {};  // all keys of the copy that the sender has saved
  using Reply = SealingKeyChanged;
  const char* invalid() const { return invalid_sealing_keys(secret, ring); }
  DFS_NUMBERED_MESSAGE(ChangeSealingKey, 650, secret, ring)
};

// The sealing keys that a head has on its disk.
struct SharedSealingKeys {
  Blob secret = {};  // with which it seals
  std::vector<Blob> ring = {};
  const char* invalid() const { return invalid_sealing_keys(secret, ring); }
  DFS_NUMBERED_MESSAGE(SharedSealingKeys, 653, secret, ring)
};
// A head tells its sealing keys to another one, which stores them. Error: `denied`, the sender is
// no head.
struct ShareSealingKeys {
  Blob secret = {};
  std::vector<Blob> ring = {};
  using Reply = SharedSealingKeys;
  const char* invalid() const { return invalid_sealing_keys(secret, ring); }
  DFS_NUMBERED_MESSAGE(ShareSealingKeys, 652, secret, ring)
};

}  // namespace dfs
