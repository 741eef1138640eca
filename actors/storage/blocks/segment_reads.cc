#include "actors/storage/blocks/segment_reads.h"

#include <algorithm>

#include "actors/storage/blocks/checksums.h"
#include "actors/table.h"
#include "messages/encoding/crc32c.h"

namespace dfs::storage {

namespace {

constexpr uint64_t kPagedReadBytesMax = 2 * kChunkBytes;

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
