// Uploads of sources that can be read only once and whose size is not known.
#include "actors/client/transfers/upload.h"
#include "messages/encoding/crc32c.h"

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
  co_return DFS_AWAIT(put_in_order());
}

Task<Result<TransferReport>> Upload::put_in_order() {
  if (committed_) {
    const CommitFileReply reply{committed_->ino, committed_->version, false, {}};
    co_return report_of(reply, *committed_);
  }
  if (compresses()) {
    source_ = compressor_ =
        std::make_shared<Compressor>(transfer_, source_, std::exchange(ahead_, {}));
    kept_block_bytes_ = placement_.block_bytes();
    seekable_ = false;
    content_size_ = 0;
    std::ranges::sort(taken_, {}, &BlockDone::index);
  }
  transfer_.scope.spawn(writer_.watch());
  transfer_.scope.spawn(keep_lease());
  DFS_AWAIT(send_stream());
  DFS_AWAIT(transfer_.until([this] { return left_ == 0; }));
  if (transfer_.failed()) {
    writer_.abort_all(transfer_.error());
    co_return transfer_.error();
  }
  seekable_ = compressor_ && compressor_->rewind();
  co_return DFS_AWAIT(finish());
}

// The header of the first block tells a rebuild how the object is compressed. So it goes last.
Task<void> Upload::send_stream() {
  std::shared_ptr<Block> first;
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
    if (compressor_ && compressor_->likely_size() != Source::kUnknownSize)
      transfer_.total_bytes = seal().encrypted_size(compressor_->likely_size());
    if (compressor_ && first == nullptr) {
      first = std::move(*block);
    } else {
      send_kept(std::move(*block));
    }
    if (last) break;
    const size_t sent_max = kKeptBlocksMax - (first ? 1 : 0);
    DFS_AWAIT(transfer_.until([this, sent_max] { return left_ < sent_max; }));
  }
  if (first && !transfer_.failed()) send_kept(std::move(first));
}

// An interrupted upload may have stored the same bytes.
void Upload::send_kept(std::shared_ptr<Block> block) {
  const auto done = std::ranges::lower_bound(taken_, block->index, {}, &BlockDone::index);
  if (done != taken_.end() && done->index == block->index && done->length == block->length) {
    uint32_t crc = 0;
    for (const Part& part : block->kept) crc = crc32c_combine(crc, part.crc, part.payload.size());
    if (crc == done->crc32c && take_stored(*done)) return transfer_.progressed(block->length);
  }
  ++left_;
  transfer_.scope.spawn(store_kept(std::move(block)));
}

// Reads up to one block; fewer bytes than a block are the end of the stream.
Task<Result<std::shared_ptr<Block>>> Upload::read_block(uint32_t index) {
  auto block = std::make_shared<Block>();
  block->index = index;
  block->offset = index * kept_block_bytes_;
  while (block->length < kept_block_bytes_) {
    std::optional<uint64_t> number;
    if (sealed_) number = (block->offset + block->length) / kPartBytes;
    DFS_AWAIT(transfer_.pace(kPartBytes));
    DFS_AWAIT_VALUE(Part part, read_source(content_size_, part_content(), number));
    const size_t stored = part.payload.size();
    if (stored == 0) break;
    block->length += stored;
    content_size_ += seal().decrypted_size(stored);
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
