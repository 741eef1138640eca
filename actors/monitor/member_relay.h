// Serves packed bytes to the clients that cannot read packs. The head fetches each member from the
// storage nodes, and answers `busy` until it has all that the answer needs.
#pragma once

#include <optional>
#include <string>

#include "actors/client/pack_store.h"
#include "messages/lru_list.h"

namespace dfs {

class MemberRelay {
 public:
  static constexpr uint64_t kMemoryMax = 32 << 20;
  static constexpr uint64_t kPageBytes = 256 * 1024;  // of one answer, unless the caller says more
  static constexpr size_t kFetchesMax = 32;

  MemberRelay(Bus& bus, PackStore& store) : bus_(bus), store_(store) {}

  // Replaces the packed slices of the list by their bytes. The list must have its grants. It ends
  // earlier if its bytes would exceed `bytes_max`.
  Result<void> put_bytes_in(SliceList& list, uint64_t bytes_max = kPageBytes);
  void stop() { scope_.clear(); }

 private:
  using Key = std::string;  // of a member; no other member has it
  struct Fetched {
    uint64_t weight = 0;
    Instant used;
    std::optional<Result<std::string>> bytes = {};  // nothing: on their way
  };
  using Place = LruList<Key, Fetched>::iterator;

  // `busy` while the bytes are on their way.
  Result<std::string_view> bytes_of(const SliceList& list, const SliceView& slice);
  bool make_room(uint64_t weight);
  void drop(Place place);
  Task<void> fetch(SliceList member, Place place);

  Bus& bus_;
  PackStore& store_;
  LruList<Key, Fetched> fetched_;
  uint64_t memory_ = 0;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
