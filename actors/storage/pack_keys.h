// The first block of a pack has the key of that pack in its hint. This node keeps the key bare, so
// a rebuild needs nothing from the former heads. But the data port may be plain. So the key comes
// and goes wrapped with the transit key of the cluster (messages/packs/pack_format.h).
#pragma once

#include <optional>
#include <string>

#include "messages/blocks.h"
#include "messages/secure_random.h"

namespace dfs::storage {

class PackKeys {
 public:
  // `has_keys`: the links to the heads are encrypted, so these will tell the transit key.
  PackKeys(bool has_keys, RandomBytes random_bytes)
      : has_keys_(has_keys), random_bytes_(std::move(random_bytes)) {}

  bool waits() const { return has_keys_ && !transit_key_; }
  void learn(std::string transit_key) { transit_key_ = std::move(transit_key); }
  void forget() { transit_key_.reset(); }

  // Both leave each other hint as it is. `unavailable` while this node waits().
  Result<FileHint> for_disk(ObjectId object, FileHint hint) const;
  Result<FileHint> for_network(ObjectId object, FileHint hint) const;

 private:
  bool has_transit_key() const { return transit_key_ && transit_key_->size() == kKeyBytes; }

  const bool has_keys_;
  const RandomBytes random_bytes_;
  std::optional<std::string> transit_key_;  // empty: the heads have none
};

}  // namespace dfs::storage
