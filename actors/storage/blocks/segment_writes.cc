#include "actors/storage/blocks/segment_writes.h"

#include <algorithm>
#include <cstring>

#include "actors/storage/blocks/checksums.h"
#include "messages/encoding/crc32c.h"

namespace dfs::storage {

namespace {

// Gives the table the entries of the tail.
void complete_table(Extent& extent, uint64_t length) {
  extent.table.resize(chunks_of(length));
  extent.page_sums.resize(pages_of(length));
  if (length <= kAlignment || page_sum_bytes(length) != 0) return;
  extent.table.push_back(static_cast<uint32_t>(kAlignment));
  extent.table.insert(extent.table.end(), extent.page_sums.begin(), extent.page_sums.end());
}

// Returns the number of bytes at `out`, which is the end of the tail.
uint64_t put_page_sums(const Extent& extent, uint64_t length, uint8_t* out) {
  static_assert(page_sum_bytes(kPartBytes) == 0, "a block of one part ends with its tail");
  static_assert(tail_bytes(kBlockBytesMax) + page_sum_bytes(kBlockBytesMax) <=
                BufferPool::kBufferBytes);
  const uint64_t size = page_sum_bytes(length);
  if (size == 0) return 0;
  std::memset(out, 0, size);
  for (const uint32_t sum : extent.page_sums) {
    for (int shift = 24; shift >= 0; shift -= 8) *out++ = static_cast<uint8_t>(sum >> shift);
  }
  return size;
}

uint32_t crc_of(const ChunkTable& table, uint64_t length) {
  uint32_t crc = 0;
  for (uint64_t i = 0; i < chunks_of(length); ++i) {
    crc = crc32c_combine(crc, table[i], std::min(kChunkBytes, length - i * kChunkBytes));
  }
  return crc;
}

bool is_zero(const uint8_t* data, size_t size) {
  return data[0] == 0 && std::memcmp(data, data + 1, size - 1) == 0;
}

// The length of the chunks from `data` on that are all zeros, or all not.
uint64_t run_of(const uint8_t* data, uint64_t size, bool zeros) {
  uint64_t run = 0;
  while (run < size && is_zero(data + run, std::min(kChunkBytes, size - run)) == zeros) {
    run = std::min(run + kChunkBytes, size);
  }
  return run;
}

// Writes content, of which chunks of zeros take no space. They are punched, since a segment is
// preallocated, and what was written there by a block that was given up must not show.
Result<void> write_data(File& file, uint64_t offset, const uint8_t* data, uint64_t size) {
  for (uint64_t at = 0; at < size;) {
    const uint64_t zeros = run_of(data + at, size - at, true);
    if (zeros > 0) DFS_CHECK(file.punch(offset + at, zeros));
    at += zeros;
    const uint64_t bytes = run_of(data + at, size - at, false);
    if (bytes > 0) DFS_CHECK(file.write_at(offset + at, data + at, bytes));
    at += bytes;
  }
  return {};
}

ExtentHeader header_of(const Extent& extent, uint64_t length, uint32_t crc) {
  ExtentHeader header;
  header.cluster = extent.cluster;
  header.segment = extent.place.segment;
  header.nonce = extent.place.nonce;
  header.offset = extent.place.offset;
  header.object = extent.key.object;
  header.index = extent.key.index;
  header.group = extent.key.group;
  header.epoch = extent.epoch;
  header.length = length;
  header.capacity = extent.capacity;
  header.crc32c = crc;
  header.created_ms = extent.created_ms;
  header.path_hint = extent.path_hint;
  header.file_hint = extent.file_hint;
  header.shard = extent.shard;
  header.has_page_sums = page_sum_bytes(length) != 0;
  return header;
}

}  // namespace

void Extent::make_room_for_sums() {
  table.resize(chunks_of(capacity));
  page_sums.resize(pages_of(capacity));
}

std::string segments_directory(const std::string& directory) {
  return directory + "/segments";
}

std::string segment_path(const std::string& directory, uint32_t number) {
  return segments_directory(directory) + "/" + segment_name(number);
}

Result<NewSegment> create_segment(Disk& disk, const std::string& directory,
                                  const SegmentHeader& header, uint64_t bytes, uint64_t bytes_min) {
  const std::string path = segment_path(directory, header.segment);
  auto opened = disk.open(path, {.create = true, .direct = true});
  if (!opened) return std::move(opened).error();
  std::shared_ptr<File> file = std::move(*opened);
  const auto prepare = [&]() -> Result<void> {
    while (true) {
      auto reserved = file->allocate(0, bytes);
      if (reserved) break;
      if (reserved.code() != Code::no_space || bytes <= bytes_min) return reserved;
      // Less is better than nothing: a nearly full disk is filled with smaller segments.
      DFS_CHECK(file->truncate(0));
      bytes = std::max(bytes_min, round_up(bytes / 2, kAlignment));
    }
    AlignedBuffer block(kAlignment);
    seal_segment_header(header, block.data());
    DFS_CHECK(file->write_at(0, block.data(), kAlignment));
    DFS_CHECK(file->sync());
    return disk.sync_directory(segments_directory(directory));
  };
  auto prepared = prepare();
  if (!prepared) {
    file.reset();
    (void)disk.remove(path);
    return std::move(prepared).error();
  }
  return NewSegment{header.segment, header.nonce, bytes, std::move(file)};
}

Result<void> write_part(Extent& extent, BufferPool& buffers, uint64_t offset, Payload payload,
                        uint32_t crc) {
  const auto buffer = buffers.take();
  uint32_t* entries = extent.table.data() + offset / kChunkBytes;
  uint32_t* pages = extent.page_sums.data() + offset / kAlignment;
  if (hash_chunks(payload, buffer.get(), entries, pages) != crc)
    return wrong_payload(extent.key, offset);
  const uint64_t size = data_bytes(payload.size());
  std::memset(buffer.get() + payload.size(), 0, size - payload.size());
  return write_data(*extent.file, extent.place.offset + extent.header + offset, buffer.get(), size);
}

Result<uint32_t> finish_extent(Extent& extent, BufferPool& buffers, uint64_t length) {
  complete_table(extent, length);
  const uint32_t crc = crc_of(extent.table, length);
  const auto buffer = buffers.take();
  const uint64_t tail = extent.place.offset + extent.header + data_bytes(length);
  seal_tail(extent.key, extent.place, length, crc, extent.table, buffer.get());
  const uint64_t sums = put_page_sums(extent, length, buffer.get() + tail_bytes(length));
  DFS_CHECK(extent.file->write_at(tail, buffer.get(), tail_bytes(length) + sums));
  seal_extent_header(header_of(extent, length, crc), buffer.get(), extent.header);
  DFS_CHECK(extent.file->write_at(extent.place.offset, buffer.get(), extent.header));
  return crc;
}

namespace {

// Makes header, data and tail of a block of a single part, as they will lie on the disk.
Result<uint32_t> seal_whole(Extent& extent, const Payload& payload, uint32_t crc, uint8_t* out) {
  const uint64_t length = payload.size();
  uint8_t* data = out + extent.header;
  extent.table.resize(chunks_of(length));
  extent.page_sums.resize(pages_of(length));
  if (hash_chunks(payload, data, extent.table.data(), extent.page_sums.data()) != crc)
    return wrong_payload(extent.key, 0);
  complete_table(extent, length);
  std::memset(data + length, 0, data_bytes(length) - length);
  seal_extent_header(header_of(extent, length, crc), out, extent.header);
  seal_tail(extent.key, extent.place, length, crc, extent.table, data + data_bytes(length));
  return crc;
}

// Blocks that lie side by side, on their way to the disk in one write.
class Run {
 public:
  explicit Run(BufferPool& buffers) : buffer_(buffers.take()) {}

  bool takes(const WholeBlock& block, uint64_t bytes) const {
    if (blocks_.empty()) return true;
    const Extent& last = *blocks_.back()->extent;
    return last.place.segment == block.extent->place.segment &&
           end() == block.extent->place.offset && bytes_ + bytes <= BufferPool::kBufferBytes;
  }
  void add(WholeBlock& block, uint64_t bytes) {
    block.written = seal_whole(*block.extent, block.payload, block.crc, buffer_.get() + bytes_);
    block.payload = {};
    if (!block.written) return;
    blocks_.push_back(&block);
    bytes_ += bytes;
  }
  void write() {
    if (blocks_.empty()) return;
    const Extent& first = *blocks_.front()->extent;
    const auto written = first.file->write_at(first.place.offset, buffer_.get(), bytes_);
    for (WholeBlock* block : blocks_) {
      if (!written) block->written = written.error();
    }
    blocks_.clear();
    bytes_ = 0;
  }

 private:
  uint64_t end() const { return blocks_.front()->extent->place.offset + bytes_; }

  std::shared_ptr<uint8_t> buffer_;
  std::vector<WholeBlock*> blocks_;
  uint64_t bytes_ = 0;
};

}  // namespace

Result<uint32_t> write_whole(Extent& extent, BufferPool& buffers, Payload payload, uint32_t crc) {
  const auto buffer = buffers.take();
  const uint64_t bytes = extent_bytes(extent.header, payload.size());
  DFS_CHECK(seal_whole(extent, payload, crc, buffer.get()));
  const uint64_t size = data_bytes(payload.size());
  const uint64_t tail = extent.header + size;
  const uint8_t* const data = buffer.get() + extent.header;
  File& file = *extent.file;
  const uint64_t begin = extent.place.offset;
  if (run_of(data, size, false) == size) {
    DFS_CHECK(file.write_at(begin, buffer.get(), bytes));
    return crc;
  }
  DFS_CHECK(write_data(file, begin + extent.header, data, size));
  DFS_CHECK(file.write_at(begin + tail, buffer.get() + tail, bytes - tail));
  DFS_CHECK(file.write_at(begin, buffer.get(), extent.header));
  return crc;
}

std::map<uint32_t, Result<void>> write_together(std::vector<WholeBlock>& blocks,
                                                BufferPool& buffers) {
  Run run(buffers);
  for (WholeBlock& block : blocks) {
    const uint64_t bytes = extent_bytes(block.extent->header, block.payload.size());
    if (!run.takes(block, bytes)) run.write();
    run.add(block, bytes);
  }
  run.write();
  std::map<uint32_t, Result<void>> synced;
  for (const WholeBlock& block : blocks) {
    const uint32_t segment = block.extent->place.segment;
    if (block.written && !synced.contains(segment)) {
      synced.emplace(segment, block.extent->file->sync());
    }
  }
  return synced;
}

}  // namespace dfs::storage
