// Moves the content of joined puts into a pack. Those bytes then pass neither the log nor the
// tables nor the archive of the heads.
#pragma once

#include <optional>

#include "actors/client/pack_store.h"
#include "actors/client/transfers/transfer.h"

namespace dfs {

class JoinedPacks {
 public:
  // The heads take fewer bytes with less work than a pack costs.
  static constexpr size_t kBytesMin = ChangeJoiner::kLargeBytes;
  // If the storage nodes take longer, or fail, the heads get the content ...
  static constexpr Duration kWriteMax = std::chrono::seconds(1);
  // ... and that of all other puts for so long.
  static constexpr Duration kPause = std::chrono::seconds(10);

  explicit JoinedPacks(std::function<Workbench()> bench) : bench_(std::move(bench)) {}

  // Returns the request with a pack as its last change, or as it came.
  Task<JoinChanges> pack(JoinChanges request);

 private:
  Task<std::optional<WrittenPack>> write(std::vector<PackItem> items);

  const std::function<Workbench()> bench_;
  Instant pauses_until_;
};

}  // namespace dfs
