#include "messages/frames/frames.h"

#include <zstd.h>

#include <algorithm>
#include <memory>

#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr int kFrameZstdLevel = 1;
constexpr size_t kTrialSamples = 4;
constexpr size_t kTrialSampleBytes = 1024;
constexpr size_t kPageOffsetBytes = 8;
constexpr size_t kPageSumBytes = 4;
constexpr size_t kFrameLengthBytes = 2;
constexpr uint64_t kFullPageBytes = index_bytes_for(kPageContentBytes);

std::optional<std::string> zstd_within(size_t limit, std::string_view content) {
  thread_local const std::unique_ptr<ZSTD_CCtx, size_t (*)(ZSTD_CCtx*)> context(ZSTD_createCCtx(),
                                                                                ZSTD_freeCCtx);
  DFS_ASSERT(context != nullptr);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, kFrameZstdLevel);
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::string out(ZSTD_compressBound(content.size()), '\0');
  const size_t size =
      ZSTD_compress2(context.get(), out.data(), out.size(), content.data(), content.size());
  if (ZSTD_isError(size) != 0 || size >= limit) return std::nullopt;
  out.resize(size);
  return out;
}

bool does_sample_shrink(std::string_view content) {
  if (content.size() <= 2 * kTrialSamples * kTrialSampleBytes) return true;
  const size_t step = (content.size() - kTrialSampleBytes) / (kTrialSamples - 1);
  std::string sample;
  for (size_t i = 0; i < kTrialSamples; ++i) sample += content.substr(i * step, kTrialSampleBytes);
  return zstd_within(sample.size(), sample).has_value();
}

void append_page_number(std::string& out, uint64_t number, size_t bytes) {
  while (bytes-- > 0) out.push_back(static_cast<char>(number >> (8 * bytes)));
}

uint64_t page_number_in(std::string_view bytes) {
  uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

FileRange content_of_page(const Compression& object, uint64_t number) {
  const uint64_t offset = number * kPageContentBytes;
  return {offset, std::min(kPageContentBytes, object.plain_bytes - offset)};
}

Error damaged_frame() {
  return {Code::corrupt, "a compressed frame does not expand to its content"};
}

}  // namespace

std::optional<std::string> compress_frame(std::string_view content, bool tries_first) {
  if (tries_first && !does_sample_shrink(content)) return std::nullopt;
  return zstd_within(content.size() - content.size() / 16, content);
}

Result<void> expand_frame(std::string_view stored, char* out, size_t size) {
  // The magic number, and the flag of the checksum (RFC 8878, 3.1.1). libzstd also knows formats
  // without one.
  if (stored.size() < 5 || !stored.starts_with("\x28\xb5\x2f\xfd") || (stored[4] & 4) == 0 ||
      ZSTD_findFrameCompressedSize(stored.data(), stored.size()) != stored.size()) {
    return damaged_frame();
  }
  thread_local const std::unique_ptr<ZSTD_DCtx, size_t (*)(ZSTD_DCtx*)> context(ZSTD_createDCtx(),
                                                                                ZSTD_freeDCtx);
  DFS_ASSERT(context != nullptr);
  if (ZSTD_decompressDCtx(context.get(), out, size, stored.data(), stored.size()) == size)
    return {};
  return damaged_frame();
}

FramedBytes compress_frames(std::string_view content) {
  FramedBytes framed;
  bool has_shrunk = false;  // the frame before
  for (size_t offset = 0; offset < content.size(); offset += kFrameBytes) {
    const std::string_view frame = content.substr(offset, kFrameBytes);
    const std::optional<std::string> smaller = compress_frame(frame, !has_shrunk);
    has_shrunk = smaller.has_value();
    framed.lengths.push_back(static_cast<uint32_t>(smaller ? smaller->size() : frame.size()));
    if (!smaller && framed.bytes.empty()) continue;
    if (framed.bytes.empty()) framed.bytes = content.substr(0, offset);
    framed.bytes += smaller ? std::string_view(*smaller) : frame;
  }
  return framed;
}

void FrameIndexWriter::add(uint32_t stored_length) {
  if (frames_ % kFramesInPage == 0) append_page_number(bytes_, offset_, kPageOffsetBytes);
  append_page_number(bytes_, stored_length - 1, kFrameLengthBytes);
  offset_ += stored_length;
  if (++frames_ % kFramesInPage == 0) end_page();
}

void FrameIndexWriter::end_page() {
  const uint64_t number = (frames_ - 1) / kFramesInPage;
  const std::string_view page = std::string_view(bytes_).substr(number * kFullPageBytes);
  append_page_number(bytes_, crc32c(page, static_cast<uint32_t>(number)), kPageSumBytes);
}

std::string FrameIndexWriter::finish() && {
  if (frames_ % kFramesInPage != 0) end_page();
  return std::move(bytes_);
}

FileRange FramePage::place(const Compression& object, uint64_t number) {
  return {object.bytes - index_bytes_for(object.plain_bytes) + number * kFullPageBytes,
          index_bytes_for(content_of_page(object, number).length)};
}

Result<FramePage> FramePage::parse(const Compression& object, uint64_t number,
                                   std::string_view bytes) {
  const Error damaged{Code::corrupt, "the index of a compressed object is damaged"};
  if (bytes.size() != place(object, number).length) return damaged;
  const std::string_view body = bytes.substr(0, bytes.size() - kPageSumBytes);
  if (crc32c(body, static_cast<uint32_t>(number)) != page_number_in(bytes.substr(body.size())))
    return damaged;
  FramePage page;
  page.content_ = content_of_page(object, number);
  page.begin_ = page_number_in(body.substr(0, kPageOffsetBytes));
  page.offsets_.push_back(0);
  for (size_t at = kPageOffsetBytes; at < body.size(); at += kFrameLengthBytes) {
    const auto length = static_cast<uint32_t>(page_number_in(body.substr(at, kFrameLengthBytes)));
    page.offsets_.push_back(page.offsets_.back() + length + 1);
  }
  const uint64_t frames_end = place(object, 0).offset;
  const Frame last = page.frame_at(page.content_.end() - 1);
  if (page.begin_ > frames_end || last.stored.end() > frames_end ||
      last.stored.length > last.content.length) {
    return damaged;
  }
  return page;
}

FramePage::Frame FramePage::frame_at(uint64_t content_offset) const {
  DFS_ASSERT(content_offset >= content_.offset && content_offset < content_.end());
  const size_t number = (content_offset - content_.offset) / kFrameBytes;
  const uint64_t offset = content_.offset + number * kFrameBytes;
  return {{offset, std::min(kFrameBytes, content_.end() - offset)},
          {begin_ + offsets_[number], offsets_[number + 1] - offsets_[number]}};
}

// A plain frame at either end need not be whole.
FileRange FramePage::stored(FileRange content) const {
  const Frame first = frame_at(content.offset);
  const Frame last = frame_at(content.end() - 1);
  const uint64_t begin =
      first.stored.offset + (first.is_plain() ? content.offset - first.content.offset : 0);
  const uint64_t end =
      last.stored.end() - (last.is_plain() ? last.content.end() - content.end() : 0);
  return {begin, end - begin};
}

bool FramePage::is_stored_plain(FileRange content) const {
  const Frame first = frame_at(content.offset);
  const Frame last = frame_at(content.end() - 1);
  return last.stored.end() - first.stored.offset == last.content.end() - first.content.offset;
}

Result<std::string> FramePage::expand(FileRange content, std::string_view bytes) const {
  if (bytes.size() != stored(content).length) return damaged_frame();
  std::string out(content.length, '\0');
  for (uint64_t offset = content.offset; offset < content.end();) {
    const Frame frame = frame_at(offset);
    const size_t length = std::min(frame.content.end(), content.end()) - offset;
    const std::string_view own = bytes.substr(0, frame.is_plain() ? length : frame.stored.length);
    char* const place = out.data() + (offset - content.offset);
    if (frame.is_plain()) {
      own.copy(place, length);
    } else if (length == frame.content.length) {
      DFS_CHECK(expand_frame(own, place, length));
    } else {
      std::string whole(frame.content.length, '\0');
      DFS_CHECK(expand_frame(own, whole.data(), whole.size()));
      whole.copy(place, length, offset - frame.content.offset);
    }
    bytes.remove_prefix(own.size());
    offset += length;
  }
  return out;
}

}  // namespace dfs
