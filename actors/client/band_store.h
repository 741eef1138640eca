// Reads and writes one coded block, for an actor that has no Client: a storage node. It never asks
// the heads, and it needs no key.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "broker/calls.h"
#include "broker/task.h"
#include "messages/blocks.h"
#include "messages/namespace.h"
#include "messages/secure_random.h"

namespace dfs {

struct BareBench;

struct CodedRoute {
  ErasureCode code;
  GroupRoute route;
};

class BandStore {
 public:
  static constexpr uint32_t kRowsUnderWay = 2;  // of a write, besides the row that it computes

  BandStore(Bus& bus, Calls& calls, const RandomBytes& random_bytes);
  ~BandStore();
  BandStore(const BandStore&) = delete;
  BandStore& operator=(const BandStore&) = delete;

  struct Bytes {
    Payload payload;
    uint32_t crc32c = 0;
  };

  // The range must lie inside the block. Each node gets one try.
  Task<Result<Bytes>> read(CodedRoute band, uint64_t block_length, ReadBlock range, uint64_t trace);

  // Writes a shard to each member of the route. `first` is the first part of the block, and `next`
  // gives the bytes of all parts in order. The receipt has the node of each slot, or 0. If a node
  // has failed, the cause `node` of the error names it.
  using NextPart = std::function<Task<Result<Bytes>>()>;
  Task<Result<WriteBlockReply>> write(CodedRoute band, WriteBlock first, NextPart next,
                                      uint64_t trace);

 private:
  Bus& bus_;
  const std::unique_ptr<BareBench> tools_;
  std::map<NodeId, Instant> avoided_until_;  // reads ask these nodes last
};

}  // namespace dfs
