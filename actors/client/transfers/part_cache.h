// Parts of objects in memory: on their way, read ahead, or read a moment ago. Objects never change,
// so no part is ever out of date.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "actors/client/transfers/remote_object.h"
#include "messages/lru_list.h"

namespace dfs {

class PartCache {
 public:
  struct Fetch {
    ObjectId object = 0;
    FileRange range;  // of the object
    Instant begun;
    std::optional<Result<Payload>> outcome;
    Signal done;
    bool settled = false;   // the disk cache needs the memory no longer
    bool consumed = false;  // a reader has asked for its last byte, or reads at random
  };

  // `of_packs`: the other bytes of a small part belong to other files, so it does not fetch them.
  PartCache(Bus& bus, uint64_t bytes_max, bool of_packs = false)
      : bus_(bus), bytes_max_(bytes_max), of_packs_(of_packs) {}

  // Finds or starts a fetch that covers `range`, which lies in one part. `in_order`: the reader
  // will want the rest of the part too.
  std::shared_ptr<Fetch> fetch(const std::shared_ptr<RemoteObject>& object, FileRange range,
                               bool in_order);
  // Starts to fetch a part. False if the memory is full of parts that readers still want.
  bool read_ahead(const std::shared_ptr<RemoteObject>& object, FileRange part);
  // A reader that goes through the file in order has asked for the end of this part. The part goes
  // soon, so its memory takes the next one while the processor still has it in its caches.
  void passed(const std::shared_ptr<Fetch>& fetch);
  // The next reader fetches these bytes again.
  void drop(const std::shared_ptr<Fetch>& fetch);
  void drop_all();

  // Waits until all fetches are over. Fails if an object could not be pinned.
  Task<Result<void>> finish();
  uint64_t bytes_cached() const { return bytes_cached_; }  // that came from the disk cache

 private:
  std::shared_ptr<Fetch> start(const std::shared_ptr<RemoteObject>& object, FileRange range,
                               bool kept);
  Task<void> load(std::shared_ptr<RemoteObject> object, std::shared_ptr<Fetch> fetch);
  bool make_room();

  Bus& bus_;
  const uint64_t bytes_max_;
  const bool of_packs_;
  uint64_t bytes_ = 0;
  uint64_t bytes_cached_ = 0;
  // By object and offset. A part ages from the start of its fetch, whoever reads it.
  LruList<std::pair<ObjectId, uint64_t>, std::shared_ptr<Fetch>, std::map> parts_;
  std::deque<std::weak_ptr<Fetch>> passed_;
  size_t loading_ = 0;
  Result<void> pinned_;
  Signal loaded_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
