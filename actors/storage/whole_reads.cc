#include "actors/storage/whole_reads.h"

#include <algorithm>

#include "actors/storage/known_bands.h"

namespace dfs::storage {

void WholeReads::on(const Envelope& request, const ReadBlock& range) {
  if (waiting_.size() >= kWaitingMax) {
    const Error busy{Code::busy, "too many reads of coded blocks wait at this node", {}, 100};
    (void)bus_.reply(reply_to(request, busy));
    return;
  }
  waiting_.push_back({origin_of(request), range});
  if (scope_.size() < kRunningMax) scope_.spawn(serve_waiting());
}

Task<void> WholeReads::serve_waiting() {
  while (!waiting_.empty()) {
    const WaitingRead read = std::move(waiting_.front());
    waiting_.pop_front();
    Result<Envelope> reply = DFS_AWAIT(answer(read));
    (void)bus_.reply(reply ? std::move(*reply) : reply_to(read.asker, reply.error()));
  }
}

Task<Result<Envelope>> WholeReads::answer(WaitingRead read) {
  ReadBlock& range = read.range;
  DFS_CO_VALUE(const CodedRoute band, find_band(membership_, range.group));
  const BlockKey block{range.object, range.index, band.route.group};
  DFS_AWAIT_VALUE(const uint64_t length, length_of(block, band.code.slots()));
  if (range.offset >= length) co_return reply_to(read.asker, ReadBlockReply{0, length});
  range.length = static_cast<uint32_t>(std::min<uint64_t>(range.length, length - range.offset));
  DFS_AWAIT_VALUE(BandStore::Bytes bytes,
                  bands_.read(band, length, range, read.asker.header.trace));
  co_return reply_to(read.asker, ReadBlockReply{bytes.crc32c, length}, std::move(bytes.payload));
}

Task<Result<uint64_t>> WholeReads::length_of(BlockKey block, uint32_t slots) {
  if (const auto known = lengths_.find(block); known != lengths_.end()) co_return known->second;
  std::vector<BlockKey> shards(slots, block);
  for (uint32_t slot = 0; slot < slots; ++slot) shards[slot].group += slot;
  Completion<Volumes::Headers> reading;
  store_.headers(shards, reading.fire());
  const Volumes::Headers headers = co_await reading;
  for (const auto& header : headers) {
    if (!header || !header->shard.code.is_set()) continue;
    if (lengths_.size() >= kLengthsMax) lengths_.clear();
    lengths_[block] = header->shard.block_length;
    co_return header->shard.block_length;
  }
  co_return Error{Code::no_such_block, "this node has no shard of block " +
                                           to_string(BlockId{block.object, block.index})};
}

}  // namespace dfs::storage
