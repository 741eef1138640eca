#include "actors/storage/verifier.h"

#include <algorithm>

namespace dfs::storage {

namespace {

// One of kAtOnce turns, given back with the end of the flow.
class Turn {
 public:
  Turn(size_t& taken, Signal& over) : taken_(taken), over_(over) { ++taken_; }
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;
  ~Turn() {
    --taken_;
    over_.notify();
  }

 private:
  size_t& taken_;
  Signal& over_;
};

}  // namespace

Task<bool> Verifier::verify(BlockKey key, uint64_t length, uint32_t crc32c, Instant until) {
  if (!store_.has_good(key, length, crc32c)) co_return false;
  while (verifying_ >= kAtOnce) DFS_AWAIT(over_.wait());
  const Turn turn(verifying_, over_);
  const bool right = DFS_AWAIT(read_all(key, until));
  // It may have been removed or replaced meanwhile.
  co_return right&& store_.has_good(key, length, crc32c);
}

Task<bool> Verifier::vouch(const CheckCopies& check, size_t number, Instant until) {
  const CopyCheck copy = check.copies[number];
  const BlockKey key{copy.object, copy.index, check.group};
  if (!check.shards) co_return DFS_AWAIT(verify(key, copy.length, copy.crc32c, until));
  const Volumes::Headers headers = DFS_AWAIT(headers_of({key}));
  const Result<std::optional<BlockRow>> row = store_.find(key);
  if (!headers.front() || !row || !row->has_value()) co_return false;
  const ShardHint& shard = headers.front()->shard;
  if (!shard.code.is_set() || shard.invalid() != nullptr) co_return false;
  if (shard.block_length != copy.length || shard.block_crc32c != copy.crc32c) co_return false;
  co_return DFS_AWAIT(verify(key, (*row)->length, shard.crcs[shard.slot], until));
}

Task<std::vector<std::optional<CopyCheck>>> Verifier::whole_blocks(std::vector<BlockKey> keys) {
  const Volumes::Headers headers = DFS_AWAIT(headers_of(keys));
  std::vector<std::optional<CopyCheck>> whole(keys.size());
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!headers[i]) continue;
    const ShardHint& shard = headers[i]->shard;
    const bool is_shard = shard.code.is_set();
    whole[i] = {keys[i].object, keys[i].index, is_shard ? shard.block_length : headers[i]->length,
                is_shard ? shard.block_crc32c : headers[i]->crc32c};
  }
  co_return whole;
}

Task<Volumes::Headers> Verifier::headers_of(std::vector<BlockKey> keys) {
  Completion<Volumes::Headers> read;
  store_.headers(keys, read.fire());
  Volumes::Headers headers = co_await read;
  co_return headers;
}

Task<bool> Verifier::read_all(BlockKey key, Instant until) {
  BlockStore* store = store_.holder_of(key);
  if (store == nullptr) co_return false;
  const Result<std::optional<BlockRow>> row = store->find(key);
  if (!row || !row->has_value()) co_return false;
  const uint64_t length = (*row)->length;
  const std::shared_ptr<ReadJob> job = store->check_of(key, **row, nullptr);
  do {
    DFS_AWAIT(pacer_.take(std::min<uint64_t>(kPartBytes, (*row)->bytes())));
    // The block may have moved, or its directory failed; and who asked does not wait for ever.
    if (store != store_.holder_of(key) || bus_.now() >= until) co_return false;
    Completion<Result<void>> checked;
    store->check(job, checked.fire());
    const Result<void> outcome = co_await checked;
    if (!outcome) {
      bus_.log(Level::info, "a copy cannot be vouched for",
               {{"block", to_string(key)}, {"error", outcome.error().describe()}});
      co_return false;
    }
  } while (job->offset < length);
  co_return true;
}

}  // namespace dfs::storage
