// Reads a range of one member of a pack (messages/packs/pack_format.h).
#pragma once

#include <vector>

#include "actors/client/transfers/part_cache.h"

namespace dfs {

class MemberRead {
 public:
  // Starts to fetch. With `whole_parts`, the cache keeps the bytes of the neighbours too.
  MemberRead(Bus& bus, PartCache& parts, const std::shared_ptr<RemoteObject>& pack,
             PackMember member, FileRange wanted, bool whole_parts);

  Task<Result<Payload>> content();

 private:
  Bus& bus_;
  PartCache& parts_;
  PackMember member_;
  FileRange wanted_;
  std::vector<std::pair<FileRange, std::shared_ptr<PartCache::Fetch>>> pieces_;
};

}  // namespace dfs
