#include "actors/client/transfers/compressor.h"

#include <algorithm>

#include "messages/encoding/crc32c.h"
#include "messages/reasons.h"

namespace dfs {

namespace {
constexpr size_t kBatchesAheadMax = 4;  // so several threads compress
}  // namespace

struct Compressor::Batch {
  Payload content;
  Payload stored = {};
  std::vector<uint32_t> lengths = {};
  uint32_t crc = 0;
  bool is_ready = false;  // the pool is done with it

  void run() {
    crc = crc32c(content.view());
    FramedBytes framed = compress_frames(content.view());
    stored = framed.bytes.empty() ? content : Payload::of(std::move(framed.bytes));
    lengths = std::move(framed.lengths);
  }
};

Compressor::Compressor(Transfer& transfer, std::shared_ptr<Source> content, std::string first)
    : transfer_(transfer),
      content_(std::move(content)),
      content_size_(content_->seekable() ? content_->size() : kUnknownSize),
      first_(std::move(first)) {}

// Less than a part only at the end.
Task<Result<Payload>> Compressor::read_content(uint64_t number) {
  const uint64_t offset = number * kPartBytes;
  const size_t size = std::min<uint64_t>(kPartBytes, content_size_ - offset);
  if (size == 0) co_return Payload();
  std::string known = std::exchange(first_, {});
  if (content_->lends_memory()) {
    DFS_AWAIT_VALUE(const Payload lent, content_->borrow(size - known.size()));
    co_return known.empty() ? lent : Payload::of(known.append(lent.view()));
  }
  const Payload shared = content_size_ == kUnknownSize ? Payload() : content_->shared(offset, size);
  if (!shared.empty()) co_return shared;
  DFS_AWAIT_VALUE(const std::string fetched,
                  content_->fetch(offset + known.size(), size - known.size()));
  known += fetched;
  const std::shared_ptr<AlignedBuffer> buffer = transfer_.bench.buffers.take();
  const size_t had = known.copy(reinterpret_cast<char*>(buffer->data()), size);
  const auto got = std::make_shared<Result<size_t>>(size_t{0});
  const std::function<void()> read_rest = [got, buffer, source = content_, offset, size, had] {
    *got = source->read(offset + had, buffer->data() + had, size - had);
  };
  DFS_AWAIT_OK(transfer_.on_pool(read_rest));
  DFS_CO_VALUE(const size_t rest, *got);
  if (had + rest == size || content_size_ == kUnknownSize)
    co_return Payload(buffer, buffer->data(), had + rest);
  Error shorter{Code::local_changed,
                "the local file became shorter while it was read; nothing was stored"};
  shorter.cause["reason"] = reason::kShorter;
  co_return shorter;
}

Task<void> Compressor::produce() {
  for (uint64_t number = 0; !transfer_.failed(); ++number) {
    const Result<Payload> content = DFS_AWAIT(read_content(number));
    if (!content) co_return transfer_.fail(content.error());
    ahead_.push_back(std::make_shared<Batch>(Batch{*content}));
    transfer_.scope.spawn(compress(ahead_.back()));
    if (content->size() < kPartBytes) break;
    DFS_AWAIT(transfer_.until([this] { return ahead_.size() < kBatchesAheadMax; }));
  }
}

Task<void> Compressor::compress(std::shared_ptr<Batch> batch) {
  const std::function<void()> work = [batch] { batch->run(); };
  const Result<void> ran = DFS_AWAIT(transfer_.on_pool(work));
  if (!ran) co_return transfer_.fail(ran.error());
  batch->is_ready = true;
  transfer_.changed.notify();
}

// Content without a smaller frame gets no index. So it stays an ordinary object.
Task<Result<Payload>> Compressor::next_piece() {
  if (phase_ == Phase::index) {
    phase_ = Phase::ended;
    if (frame_bytes_ < content_bytes_) index_ = Payload::of(std::move(index_writer_).finish());
    co_return index_;
  }
  if (std::exchange(phase_, Phase::frames) == Phase::idle) transfer_.scope.spawn(produce());
  DFS_AWAIT(transfer_.until([this] { return !ahead_.empty() && ahead_.front()->is_ready; }));
  if (transfer_.failed()) co_return transfer_.error();
  const std::shared_ptr<Batch> batch = std::move(ahead_.front());
  ahead_.pop_front();
  if (content_size_ != kUnknownSize) given_.push_back({frame_bytes_, batch->crc});
  for (const uint32_t length : batch->lengths) index_writer_.add(length);
  content_crc_ = crc32c_combine(content_crc_, batch->crc, batch->content.size());
  content_bytes_ += batch->content.size();
  frame_bytes_ += batch->stored.size();
  if (batch->content.size() < kPartBytes) phase_ = Phase::index;
  transfer_.changed.notify();
  co_return batch->stored;
}

Task<Result<Payload>> Compressor::borrow(size_t size) {
  std::string joined;
  while (joined.size() < size && (phase_ != Phase::ended || !rest_.empty())) {
    if (rest_.empty()) {
      DFS_AWAIT_VALUE(rest_, next_piece());
      continue;
    }
    const Payload taken = rest_.slice(0, std::min(rest_.size(), size - joined.size()));
    rest_ = rest_.slice(taken.size(), rest_.size() - taken.size());
    if (taken.size() == size) co_return taken;
    if (phase_ == Phase::frames) joined.reserve(size);
    joined += taken.view();
  }
  co_return Payload::of(std::move(joined));
}

Task<Result<Payload>> Compressor::batch_again(uint64_t number) {
  DFS_AWAIT_VALUE(const Payload content, read_content(number));
  const auto batch = std::make_shared<Batch>(Batch{content});
  const std::function<void()> work = [batch] { batch->run(); };
  DFS_AWAIT_OK(transfer_.on_pool(work));
  const uint64_t end = number + 1 < given_.size() ? given_[number + 1].offset : frame_bytes_;
  if (batch->crc == given_[number].crc && batch->stored.size() == end - given_[number].offset)
    co_return batch->stored;
  co_return Error{Code::local_changed,
                  "the local file was changed between two readings; nothing was stored"};
}

Task<Result<std::string>> Compressor::fetch(uint64_t offset, size_t size) {
  std::string bytes;
  while (bytes.size() < size) {
    const uint64_t at = offset + bytes.size();
    if (at >= frame_bytes_) {
      bytes += index_.view().substr(at - frame_bytes_, size - bytes.size());
      break;
    }
    const auto batch = std::ranges::upper_bound(given_, at, {}, &Given::offset) - 1;
    DFS_AWAIT_VALUE(const Payload stored,
                    batch_again(static_cast<uint64_t>(batch - given_.begin())));
    bytes += stored.view().substr(at - batch->offset, size - bytes.size());
  }
  co_return bytes;
}

uint64_t Compressor::likely_size() const {
  if (content_size_ == kUnknownSize || content_bytes_ == 0) return content_size_;
  const double share = static_cast<double>(frame_bytes_) / static_cast<double>(content_bytes_);
  return frame_bytes_ + index_.size() +
         static_cast<uint64_t>(share * static_cast<double>(content_size_ - content_bytes_));
}

Compression Compressor::compression() const {
  if (index_.empty()) return {};
  return {Compression::kZstd, content_bytes_, frame_bytes_ + index_.size()};
}

}  // namespace dfs
