#include "actors/storage/blocks/segment_io.h"

#include <algorithm>
#include <cstring>

#include "actors/table.h"
#include "messages/encoding/crc32c.h"

namespace dfs::storage {

namespace {

constexpr uint64_t kPagedReadBytesMax = 2 * kChunkBytes;

// The checksum of `size` bytes from those of their pages. crc32c_combine() is linear, so four small
// tables do its work for a whole page.
uint32_t crc_of_pages(const uint32_t* sums, uint64_t size) {
  static const auto shifted = [] {
    std::array<std::array<uint32_t, 256>, 4> tables{};
    for (uint32_t i = 0; i < 4 * 256; ++i)
      tables[i / 256][i % 256] = crc32c_combine(i % 256 << (i / 256 * 8), 0, kAlignment);
    return tables;
  }();
  if (size <= kAlignment) return *sums;
  uint32_t crc = 0;
  for (; size >= kAlignment; size -= kAlignment) {
    crc = shifted[0][crc & 255] ^ shifted[1][crc >> 8 & 255] ^ shifted[2][crc >> 16 & 255] ^
          shifted[3][crc >> 24] ^ *sums++;
  }
  return size == 0 ? crc : crc32c_combine(crc, *sums, size);
}

void hash_pages(const uint8_t* data, uint64_t size, uint32_t* sums) {
  for (uint64_t at = 0; at < size; at += kAlignment)
    *sums++ = crc32c(data + at, std::min(kAlignment, size - at));
}

// Copies while hashing: each chunk is hashed first and copied out of the processor's cache, so main
// memory is read once. Fills one entry per chunk and per page, and returns the checksum of all.
uint32_t hash_chunks(const Payload& payload, uint8_t* copy_to, uint32_t* entries, uint32_t* pages) {
  for (size_t at = 0; at < payload.size(); at += kChunkBytes) {
    const size_t size = std::min<size_t>(kChunkBytes, payload.size() - at);
    hash_pages(payload.data() + at, size, pages + at / kAlignment);
    if (copy_to != nullptr) std::memcpy(copy_to + at, payload.data() + at, size);
    entries[at / kChunkBytes] = crc_of_pages(pages + at / kAlignment, size);
  }
  return payload.empty() ? 0 : crc_of_pages(pages, payload.size());
}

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

Error wrong_payload(const BlockKey& key, uint64_t offset) {
  return {Code::corrupt,
          "the part at " + std::to_string(offset) + " of block " + to_string(key) +
              " does not match its checksum; it was damaged on the way, send it again"};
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

namespace {

Error ends_inside(const BlockKey& key) {
  return {Code::corrupt, "the segment ends inside block " + to_string(key)};
}

// A range that cannot be read twice running is lost; once may have been a cable.
Result<size_t> read_segment(ReadJob& job, uint64_t offset, uint8_t* out, uint64_t size) {
  if (!job.only_cached) return job.file->read_at(offset, out, size);
  return job.file->read_cached(offset, out, size) ? size : 0;
}

Result<void> read_exactly(ReadJob& job, uint64_t offset, uint8_t* out, uint64_t size) {
  auto read = read_segment(job, offset, out, size);
  if (read.code() == Code::io_error) read = job.file->read_at(offset, out, size);
  job.damaged = !read || *read != size;
  if (!read) return std::move(read).error();
  return *read == size ? Result<void>() : Result<void>(ends_inside(job.key));
}

Result<void> open_segment(Disk& disk, ReadJob& job, bool direct) {
  if (job.file != nullptr) return {};
  auto opened = disk.open(job.path, {.read_only = true, .direct = direct});
  if (!opened) {
    job.damaged = opened.code() == Code::not_found;
    return {job.damaged ? Code::corrupt : opened.code(),
            "block " + to_string(job.key) + " cannot be read: " + opened.error().text};
  }
  job.file = std::move(*opened);
  return {};
}

// Reads whole pages past the page cache. If the segment does not open again, the cache serves.
Result<void> read_direct(Disk& disk, ReadJob& job, uint64_t offset, uint8_t* out, uint64_t size) {
  auto opened = disk.open(job.path, {.read_only = true, .direct = true});
  if (!opened) return read_exactly(job, offset, out, size);
  std::shared_ptr<File> buffered = std::exchange(job.file, std::move(*opened));
  Result<void> read = read_exactly(job, offset, out, data_bytes(size));
  job.file = std::move(buffered);
  return read;
}

// Whose header it is, where it believes to be, and that it speaks of the same bytes as the index.
Result<ExtentHeader> open_header(ReadJob& job, uint8_t* buffer) {
  DFS_CHECK(read_exactly(job, job.row.offset, buffer, job.row.header));
  uint32_t region = 0;
  auto header = open_extent_header(buffer, job.row.header, region);
  job.damaged = !header || header->key() != job.key || header->place() != job.place ||
                header->length != job.row.length || header->crc32c != job.row.crc32c;
  if (!job.damaged) return header;
  return {Code::corrupt, "the header found for block " + to_string(job.key) +
                             (header ? " belongs to another block or place" : " is damaged")};
}

Error damaged_near(ReadJob& job, uint64_t at) {
  job.damaged = true;
  return {Code::corrupt, "block " + to_string(job.key) + " is damaged on this disk near byte " +
                             std::to_string(at) + "; another replica may have it"};
}

// Whether the range is a small part of one chunk, and the block has more chunks. A small block is
// soon read as a whole.
bool reads_few_pages(const ReadJob& job) {
  return job.length <= kChunkBytes / 2 && job.row.length > kChunkBytes &&
         job.offset / kChunkBytes == (job.offset + job.length - 1) / kChunkBytes;
}

// Reads only the pages of the range. False if that fails: then the whole chunks decide. The first
// of the `pages` begins at `from`.
bool read_pages(ReadJob& job, const PageTable& pages, uint64_t from) {
  const uint64_t size = pages.page_bytes;
  const uint64_t first = job.offset / size * size;
  const uint64_t last = std::min(round_up(job.offset + job.length, size), job.row.length);
  uint8_t* const bytes = job.buffer.get();
  const auto read = read_segment(job, job.row.data_offset() + first, bytes, last - first);
  if (!read || *read != last - first) return false;
  for (uint64_t at = first; at < last; at += size) {
    const uint32_t page = crc32c(bytes + (at - first), std::min(size, last - at));
    if (page != pages.sums[(at - from) / size]) return false;
  }
  const uint8_t* const data = bytes + (job.offset - first);
  job.crc32c = crc32c(data, job.length);
  job.payload = Payload(std::move(job.buffer), data, job.length);
  return true;
}

// The sums behind the tail count only if they add up to the checksums of their chunks.
bool read_by_sums_behind_tail(ReadJob& job) {
  const uint64_t first = job.offset / kChunkBytes * kChunkBytes;
  const uint64_t size =
      std::min(round_up(job.offset + job.length, kChunkBytes), job.row.length) - first;
  std::array<uint32_t, pages_of(kPagedReadBytesMax + kChunkBytes)> sums = {};
  const std::string_view bytes(reinterpret_cast<const char*>(job.buffer.get()), pages_of(size) * 4);
  const auto read =
      read_segment(job, job.row.tail_end() + pages_of(first) * 4, job.buffer.get(), bytes.size());
  if (!read || *read != bytes.size()) return false;
  for (size_t i = 0; i < pages_of(size); ++i) sums[i] = read_u32(bytes, i * 4);
  for (uint64_t at = 0; at < size; at += kChunkBytes) {
    const uint32_t chunk = crc_of_pages(&sums[pages_of(at)], std::min(kChunkBytes, size - at));
    if (chunk != (*job.table)[(first + at) / kChunkBytes]) return false;
  }
  return read_pages(job, {kAlignment, sums}, first);
}

bool wants_whole_chunks(const ReadJob& job) {
  const uint64_t end = job.offset + job.length;
  return job.offset % kChunkBytes == 0 && (end % kChunkBytes == 0 || end == job.row.length);
}

bool has_stored_pages(const ReadJob& job) {
  return job.row.has_page_sums || pages_in(*job.table, job.row.length).page_bytes != 0;
}

// The checksums come from the disk, or from an earlier read in the same chunk.
bool read_known_pages(ReadJob& job) {
  if (job.length == 0 || job.length > kPagedReadBytesMax) return false;
  const PageTable stored = pages_in(*job.table, job.row.length);
  if (stored.page_bytes != 0) return read_pages(job, stored, 0);
  if (job.row.has_page_sums && read_by_sums_behind_tail(job)) return true;
  const uint64_t chunk = job.offset / kChunkBytes;
  return reads_few_pages(job) && job.pages && job.pages->chunk == (*job.table)[chunk] &&
         read_pages(job, {kAlignment, job.pages->pages}, chunk * kChunkBytes);
}

// Of a chunk that has passed its check.
PageSums sum_pages(const uint8_t* chunk, uint64_t size, uint32_t crc) {
  PageSums sums{crc};
  hash_pages(chunk, size, sums.pages.data());
  return sums;
}

}  // namespace

Result<ExtentHeader> read_header(Disk& disk, ReadJob& job) {
  DFS_CHECK(open_segment(disk, job, false));
  std::vector<uint8_t> buffer(job.row.header);
  return open_header(job, buffer.data());
}

Result<void> load_table(Disk& disk, ReadJob& job) {
  DFS_CHECK(open_segment(disk, job, false));
  if (job.table != nullptr) return {};
  const uint64_t size = tail_bytes(job.row.length);
  std::vector<uint8_t> tail(size);
  DFS_CHECK(read_exactly(job, job.row.tail_offset(), tail.data(), size));
  auto table = open_tail(job.key, job.place, job.row.length, job.row.crc32c, tail.data());
  job.damaged = !table;
  if (!table) return std::move(table).error();
  job.table = std::make_shared<const ChunkTable>(std::move(*table));
  return {};
}

Result<void> read_range(Disk& disk, ReadJob& job) {
  DFS_CHECK(load_table(disk, job));
  const bool whole_chunks = wants_whole_chunks(job);
  if (!whole_chunks && read_known_pages(job)) return {};
  // Even a read that does not wait makes the kernel fetch its bytes.
  if (!whole_chunks && job.only_cached && job.length < kChunkBytes && has_stored_pages(job))
    return Error{Code::unavailable, "the page cache lacks the pages"};
  const uint64_t first = job.offset / kChunkBytes * kChunkBytes;
  const uint64_t end = job.offset + job.length;
  const uint64_t last = std::min(round_up(end, kChunkBytes), job.row.length);
  DFS_ASSERT(last - first <= BufferPool::kBufferBytes);
  const auto buffer = std::move(job.buffer);
  const uint64_t place = job.row.data_offset() + first;
  DFS_CHECK(job.direct ? read_direct(disk, job, place, buffer.get(), last - first)
                       : read_exactly(job, place, buffer.get(), last - first));
  uint32_t crc = 0;
  for (uint64_t at = first; at < last; at += kChunkBytes) {
    const uint64_t size = std::min(kChunkBytes, last - at);
    const uint32_t chunk = crc32c(buffer.get() + (at - first), size);
    if (chunk != (*job.table)[at / kChunkBytes]) return damaged_near(job, at);
    crc = crc32c_combine(crc, chunk, size);
  }
  if (reads_few_pages(job)) job.pages = sum_pages(buffer.get(), last - first, crc);
  const uint8_t* data = buffer.get() + (job.offset - first);
  job.crc32c = whole_chunks ? crc : crc32c(data, job.length);
  job.payload = Payload(buffer, data, job.length);
  return {};
}

// The copy and its check cost less than the way to the pool and back. A part that the page cache
// lacks fails at once, so the actor never waits for the disk.
bool read_range_from_cache(Disk& disk, ReadJob& job) {
  if (job.direct || job.file == nullptr || job.table == nullptr) return false;
  ReadJob attempt = job;
  attempt.only_cached = true;
  if (!read_range(disk, attempt)) return false;
  job = std::move(attempt);
  return true;
}

Result<void> verify_part(Disk& disk, ReadJob& job) {
  DFS_CHECK(open_segment(disk, job, true));
  if (job.offset == 0) {
    const auto header = open_header(job, job.buffer.get());
    if (!header) return header.error();
    const uint64_t size = tail_bytes(job.row.length);
    DFS_CHECK(read_exactly(job, job.row.tail_offset(), job.buffer.get(), size));
    auto table = open_tail(job.key, job.place, job.row.length, job.row.crc32c, job.buffer.get());
    job.damaged = !table;
    if (!table) return std::move(table).error();
    job.table = std::make_shared<const ChunkTable>(std::move(*table));
  }
  const uint64_t end = std::min(job.offset + kPartBytes, job.row.length);
  DFS_CHECK(read_exactly(job, job.row.data_offset() + job.offset, job.buffer.get(),
                         data_bytes(end - job.offset)));
  for (uint64_t at = job.offset; at < end; at += kChunkBytes) {
    const uint64_t size = std::min(kChunkBytes, end - at);
    const uint32_t chunk = crc32c(job.buffer.get() + (at - job.offset), size);
    if (chunk != (*job.table)[at / kChunkBytes]) return damaged_near(job, at);
    job.crc32c = crc32c_combine(job.crc32c, chunk, size);
  }
  job.offset = end;
  if (end == job.row.length && job.crc32c != job.row.crc32c) return damaged_near(job, 0);
  return {};
}

Result<void> compare_part(Disk& disk, ReadJob& job, const Payload& payload, uint32_t crc) {
  DFS_CHECK(load_table(disk, job));
  ChunkTable entries(chunks_of(payload.size()));
  std::vector<uint32_t> pages(pages_of(payload.size()));
  if (hash_chunks(payload, nullptr, entries.data(), pages.data()) != crc) {
    return wrong_payload(job.key, job.offset);
  }
  const uint64_t first = job.offset / kChunkBytes;
  const uint64_t end = job.offset + payload.size();
  // Only the last part may be smaller than its chunks, so the table can be compared as it is.
  if (end <= job.row.length && (end % kChunkBytes == 0 || end == job.row.length) &&
      std::equal(entries.begin(), entries.end(),
                 job.table->begin() + static_cast<ptrdiff_t>(first))) {
    return {};
  }
  return {Code::invalid, "block " + to_string(job.key) + " is here already with other content"};
}

}  // namespace dfs::storage
