// Reads and checks blocks in segment files. These functions wait for the disk, so the pool runs
// them. Each job owns or shares all that it touches.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/storage/blocks/buffer_pool.h"
#include "actors/storage/blocks/page_sums.h"
#include "actors/storage/blocks/segment_format.h"
#include "messages/payload.h"

namespace dfs::storage {

struct ReadJob {
  BlockKey key;
  Place place;
  BlockRow row;
  std::string path;                         // of the segment, when `file` is not open
  std::shared_ptr<File> file;               // buffered; opened by the job when absent
  std::shared_ptr<const ChunkTable> table;  // loaded by the job when absent
  std::shared_ptr<uint8_t> buffer;          // of BufferPool::kBufferBytes, for all but load_table
  uint64_t offset = 0;
  uint64_t length = 0;       // [offset, offset + length) lies in the block
  bool direct = false;       // read_range() bypasses the page cache
  bool only_cached = false;  // read_range() fails rather than waits for the disk
  // Of the chunk that has the whole range, if they are known. read_range() sets or replaces them.
  std::optional<PageSums> pages;
  // the outcome
  Payload payload;
  uint32_t crc32c = 0;
  bool damaged = false;  // the block's bytes are lost, as opposed to a disk that is out of reach

  Place first_chunk() const {
    return {place.segment, place.nonce, row.data_offset() + offset / kChunkBytes * kChunkBytes};
  }
};

// The header of the block as it is on the disk: whose it must be, and where. `job.buffer` is not
// needed.
Result<ExtentHeader> read_header(Disk& disk, ReadJob& job);

// Opens, loads and verifies what is missing, then reads. `corrupt` rather than wrong bytes.
Result<void> load_table(Disk& disk, ReadJob& job);
Result<void> read_range(Disk& disk, ReadJob& job);
// The same for a small range, without a wait. False: the job is as it was, and the pool must run
// it.
bool read_range_from_cache(Disk& disk, ReadJob& job);

// Reads the next part of a block, from `job.offset` on, past the page cache, and verifies it; with
// the first part header and tail too: whose they say they are, and where. `job.crc32c` is that of
// the parts so far. The whole block is right when `job.offset` has come to its end.
Result<void> verify_part(Disk& disk, ReadJob& job);

// `invalid` unless `payload` is what the block holds at `job.offset`; `corrupt` when `crc` is not
// the payload's.
Result<void> compare_part(Disk& disk, ReadJob& job, const Payload& payload, uint32_t crc);

}  // namespace dfs::storage
