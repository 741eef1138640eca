// Reads ranges of coded blocks for clients that know no codes (kWholeBand). The node fetches the
// shards as a client would, with the grant of the asker. It must have a shard of the block itself,
// because that tells the length of the block.
#pragma once

#include <deque>
#include <map>

#include "actors/client/band_store.h"
#include "actors/storage/membership.h"
#include "actors/storage/volumes.h"

namespace dfs::storage {

class WholeReads {
 public:
  static constexpr size_t kRunningMax = 32;    // each may hold a range of all data shards
  static constexpr size_t kWaitingMax = 1024;  // more are `busy`
  static constexpr size_t kLengthsMax = 4096;

  WholeReads(Bus& bus, Volumes& store, Membership& membership, BandStore& bands)
      : bus_(bus), store_(store), membership_(membership), bands_(bands) {}

  // The grant has been checked.
  void on(const Envelope& request, const ReadBlock& range);
  void stop() { scope_.clear(); }

 private:
  struct WaitingRead {
    Envelope asker;
    ReadBlock range;
  };

  Task<void> serve_waiting();
  Task<Result<Envelope>> answer(WaitingRead read);
  Task<Result<uint64_t>> length_of(BlockKey block, uint32_t slots);

  Bus& bus_;
  Volumes& store_;
  Membership& membership_;
  BandStore& bands_;
  std::deque<WaitingRead> waiting_;
  std::map<BlockKey, uint64_t> lengths_;  // of the blocks that were read last
  TaskScope scope_;                       // last: its flows use all of the above
};

}  // namespace dfs::storage
