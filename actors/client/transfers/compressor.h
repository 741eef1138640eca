// Gives the frames and the index of a source, as a source (../frames.md).
#pragma once

#include <deque>
#include <memory>

#include "actors/client/transfers/transfer.h"
#include "messages/frames/frames.h"

namespace dfs {

// It is a stream. If the content can seek, then so can this after rewind().
class Compressor final : public Source {
 public:
  // `first`: the bytes that the caller has taken from a stream already; less than a part.
  Compressor(Transfer& transfer, std::shared_ptr<Source> content, std::string first);

  uint64_t size() const override { return kUnknownSize; }
  bool seekable() const override { return is_rewound_; }
  bool lends_memory() const override { return !is_rewound_; }
  Task<Result<Payload>> borrow(size_t size) override;
  Task<Result<std::string>> fetch(uint64_t offset, size_t size) override;
  Result<size_t> read(uint64_t, void*, size_t) override { return size_t{0}; }
  Result<void> unchanged() override { return content_->unchanged(); }

  // The length of the stream if the rest shrinks as much; kUnknownSize if the content is a stream.
  uint64_t likely_size() const;
  // These come after the end of the stream.
  bool rewind() { return is_rewound_ = content_size_ != kUnknownSize; }
  Compression compression() const;  // not set if no frame has shrunk
  uint64_t content_bytes() const { return content_bytes_; }
  uint32_t content_crc() const { return content_crc_; }

 private:
  struct Batch;  // 1 MiB of content
  struct Given {
    uint64_t offset = 0;  // in the stream
    uint32_t crc = 0;     // of the content
  };

  Task<void> produce();
  Task<Result<Payload>> read_content(uint64_t number);
  Task<void> compress(std::shared_ptr<Batch> batch);
  Task<Result<Payload>> next_piece();
  Task<Result<Payload>> batch_again(uint64_t number);

  Transfer& transfer_;
  const std::shared_ptr<Source> content_;
  const uint64_t content_size_;  // kUnknownSize: it cannot seek
  std::string first_;
  std::deque<std::shared_ptr<Batch>> ahead_;
  Payload rest_;  // of the last piece
  std::vector<Given> given_;
  FrameIndexWriter index_writer_;
  Payload index_;
  uint64_t content_bytes_ = 0;  // these three of the batches that were given
  uint32_t content_crc_ = 0;
  uint64_t frame_bytes_ = 0;
  enum class Phase : uint8_t { idle, frames, index, ended } phase_ = Phase::idle;
  bool is_rewound_ = false;
};

}  // namespace dfs
