// Keeps the parts that one get has fetched in the cache, beside the get. That waits for the cache's
// disk a little, and no longer: where it is slower than the cluster, parts are left out.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/client/cache/disk_cache.h"
#include "actors/client/transfers/transfer.h"

namespace dfs {

class CacheFill {
 public:
  static constexpr size_t kPartsWaitingMax = 32;  // in memory for this
  // How long a get waits for room for its parts, all of them together; then they are left out.
  static constexpr Duration kPatience = std::chrono::seconds(5);

  // For `count` parts of the object, from `first` on. With the path of a file in `pinned` all of
  // them are kept, however long that takes, and the object stays.
  CacheFill(Transfer& transfer, CacheKey key, uint32_t first, uint32_t count, std::string pinned);

  // Takes a part as a node sent it.
  Task<void> add(uint32_t part, Payload bytes, uint32_t crc);
  // Returns when all that was taken is kept, or after a while.
  Task<void> finish();
  // Why nothing is kept any more, if so.
  const std::optional<Error>& refusal() const { return refusal_; }

 private:
  struct Waiting {
    uint32_t part = 0;
    Payload bytes;
    uint32_t crc = 0;
  };

  void begin();
  bool is_full() const { return waiting_.size() + writing_ >= kPartsWaitingMax; }
  Task<void> await_room();
  Task<void> work();
  Task<Result<void>> admit();
  Task<Result<void>> write();

  Transfer& transfer_;
  const CacheKey key_;
  const uint32_t first_;
  const uint32_t count_;
  const std::string pinned_;
  std::shared_ptr<CachedObject> object_;
  std::vector<Waiting> waiting_;
  size_t writing_ = 0;
  bool busy_ = false;
  bool late_ = false;
  Duration patience_ = kPatience;
  std::optional<Error> refusal_;
  Signal changed_;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs
