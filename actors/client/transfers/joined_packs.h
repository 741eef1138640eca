// Moves the content of joined puts into a pack. Those bytes then pass neither the log nor the
// tables nor the archive of the heads.
#pragma once

#include <optional>

#include "actors/client/transfers/pack_sender.h"
#include "actors/client/transfers/transfer.h"

namespace dfs {

class JoinedPacks {
 public:
  explicit JoinedPacks(std::function<Workbench()> bench) : bench_(std::move(bench)) {}

  // Returns the request with a pack as its last change, or as it came. If the storage nodes fail or
  // are slow, the heads get this content, and that of all puts for a while.
  Task<JoinChanges> pack(JoinChanges request);

 private:
  Task<std::optional<WrittenPack>> write(std::vector<PackItem> items);

  const std::function<Workbench()> bench_;
  PackSender sender_{kPacksOfJoinedPuts};
};

}  // namespace dfs
