// Reads copies of this node from end to end for a node that is about to drop its own because of
// them. What the index says is not enough: a disk loses bytes without a word.
#pragma once

#include "actors/storage/pacer.h"
#include "actors/storage/volumes.h"
#include "broker/task.h"
#include "messages/repair.h"

namespace dfs::storage {

class Verifier {
 public:
  static constexpr size_t kAtOnce = 2;  // copies, with a buffer of 1 MiB each; others wait

  Verifier(Bus& bus, Volumes& store, Pacer& pacer) : bus_(bus), store_(store), pacer_(pacer) {}
  Verifier(const Verifier&) = delete;
  Verifier& operator=(const Verifier&) = delete;

  // Whether this node holds the block with just this content, finished and on stable storage, and
  // every byte of it was right when it was read from the disk, after the call and before `until`.
  // A copy found damaged is flagged as the scrub does it. Goes at the pace of repair.
  Task<bool> verify(BlockKey key, uint64_t length, uint32_t crc32c, Instant until);
  // verify() for one copy of a check. It may ask for the shard of a block.
  Task<bool> vouch(const CheckCopies& check, size_t number, Instant until);
  // The length and checksum of each of these blocks of this node. For a shard, they are those of
  // its whole block. Nothing if the block is missing or its header cannot be read.
  Task<std::vector<std::optional<CopyCheck>>> whole_blocks(std::vector<BlockKey> keys);

  size_t verifying() const { return verifying_; }

 private:
  Task<Volumes::Headers> headers_of(std::vector<BlockKey> keys);
  Task<bool> read_all(BlockKey key, Instant until);

  Bus& bus_;
  Volumes& store_;
  Pacer& pacer_;
  size_t verifying_ = 0;
  Signal over_;  // one is not being verified any more
};

}  // namespace dfs::storage
