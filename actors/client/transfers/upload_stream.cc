// Uploads of sources that can be read only once and whose size is not known.
#include "actors/client/transfers/upload.h"

namespace dfs {

namespace {
constexpr uint64_t kStreamBlockBytesMax = 16ull << 20;  // blocks are held in memory …
constexpr size_t kKeptBlocksMax = 3;                    // … so many at once, one being read
}  // namespace

Task<Result<TransferReport>> Upload::put_stream() {
  uint64_t block_bytes = transfer_.options.block_bytes;
  if (block_bytes == 0) block_bytes = kBlockBytesDefault;
  kept_block_bytes_ = std::min(block_bytes, kStreamBlockBytesMax);
  // Whether the content travels inline is known before the plan, which says how to store it.
  DFS_AWAIT_VALUE(const Part beginning, read_source(0, kSmallWriteBytesMax + 1));
  std::string bytes(beginning.payload.view());
  DFS_AWAIT_VALUE(const size_t inline_max, inline_bytes_max(bytes.size()));
  // A part of a multipart upload that comes as a stream may be tiny.
  if (bytes.size() <= (must_be_object() ? 0 : std::max(inline_max, kInlineBytesMax)))
    co_return DFS_AWAIT(put_inline(std::move(bytes)));
  ahead_ = std::move(bytes);
  transfer_.not_stalled();
  DFS_AWAIT_OK(placement_.begin(Source::kUnknownSize, kept_block_bytes_));
  if (placement_.block_bytes() != kept_block_bytes_) {
    co_return Error{Code::malformed, "the plan has another block size than was asked for"};
  }
  if (placement_.plan().locked) begin_locking();
  begin_sealing();
  transfer_.scope.spawn(writer_.watch());
  transfer_.scope.spawn(keep_lease());
  DFS_AWAIT(send_stream());
  DFS_AWAIT(transfer_.until([this] { return left_ == 0; }));
  if (transfer_.failed()) {
    writer_.abort_all(transfer_.error());
    co_return transfer_.error();
  }
  co_return DFS_AWAIT(finish());
}

Task<void> Upload::send_stream() {
  for (bool last = false; !last && !transfer_.failed();) {
    Result<std::shared_ptr<Block>> block =
        DFS_AWAIT(read_block(static_cast<uint32_t>(stored_.size())));
    if (!block) transfer_.fail(block.error());
    if (transfer_.failed()) break;
    if (left_ == 0) transfer_.not_stalled();  // we waited for the source alone
    last = (*block)->length < kept_block_bytes_;
    if ((*block)->length == 0) break;
    size_ += (*block)->length;
    stored_.emplace_back();
    ++left_;
    transfer_.scope.spawn(store_kept(std::move(*block)));
    if (last) break;
    DFS_AWAIT(transfer_.until([this] { return left_ < kKeptBlocksMax; }));
  }
}

// Reads up to one block; fewer bytes than a block are the end of the stream.
Task<Result<std::shared_ptr<Block>>> Upload::read_block(uint32_t index) {
  auto block = std::make_shared<Block>();
  block->index = index;
  block->offset = index * kept_block_bytes_;
  const size_t tag = sealed_ ? kTagBytes : 0;
  while (block->length < kept_block_bytes_) {
    std::optional<uint64_t> number;
    if (sealed_) number = (block->offset + block->length) / kPartBytes;
    DFS_AWAIT(transfer_.pace(kPartBytes));
    DFS_AWAIT_VALUE(Part part, read_source(content_size_, kPartBytes - tag, number));
    const size_t stored = part.payload.size();
    if (stored == 0) break;
    block->length += stored;
    content_size_ += stored - tag;
    block->kept.push_back(std::move(part));
    if (stored < kPartBytes) break;
  }
  co_return block;
}

Task<void> Upload::store_kept(std::shared_ptr<Block> block) {
  const Result<void> stored = DFS_AWAIT(store(block));
  if (!stored) {
    transfer_.fail(stored.error());
    co_return;
  }
  --left_;
  transfer_.changed.notify();
}

}  // namespace dfs
