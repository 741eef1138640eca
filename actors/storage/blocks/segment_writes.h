// Makes segment files and writes blocks into them, in the pool. Every function owns or
// shares all it touches, so that several may run at once, on different parts of the same block too.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/storage/blocks/buffer_pool.h"
#include "actors/storage/blocks/segment_format.h"
#include "messages/payload.h"

namespace dfs::storage {

// A block that is being written. All but the checksums and `shard` is fixed from the start; each
// part fills its own checksums, and finish_extent() reads them when all parts are done.
struct Extent {
  BlockKey key;
  Place place;
  Epoch epoch = 0;
  uint64_t capacity = 0;
  uint32_t header = 0;  // bytes
  std::string cluster;
  std::string path_hint;
  FileHint file_hint;
  int64_t created_ms = 0;
  std::shared_ptr<File> file;
  ChunkTable table;
  std::vector<uint32_t> page_sums;
  ShardHint shard;  // set before the last part goes to the pool

  void make_room_for_sums();  // when all else is set
};

struct NewSegment {
  uint32_t number = 0;
  uint64_t nonce = 0;
  uint64_t bytes = 0;
  std::shared_ptr<File> file;
};

std::string segments_directory(const std::string& directory);
std::string segment_path(const std::string& directory, uint32_t number);

// Makes a preallocated segment file with its header, durable with its name. Takes less than `bytes`
// when the disk has less, but never less than `bytes_min`: then `no_space`, and nothing is left.
// A file of that name keeps its space and its content behind the header.
Result<NewSegment> create_segment(Disk& disk, const std::string& directory,
                                  const SegmentHeader& header, uint64_t bytes, uint64_t bytes_min);

// Verifies the part against `crc` (`corrupt` if it differs: nothing was written then) and writes
// it. Not durable before the file's next sync().
Result<void> write_part(Extent& extent, BufferPool& buffers, uint64_t offset, Payload payload,
                        uint32_t crc);
// Writes header and tail of a block whose parts, `length` bytes, are all written. Returns its CRC.
Result<uint32_t> finish_extent(Extent& extent, BufferPool& buffers, uint64_t length);
// Both at once, in one write, for a block of a single part.
Result<uint32_t> write_whole(Extent& extent, BufferPool& buffers, Payload payload, uint32_t crc);

struct WholeBlock {
  std::shared_ptr<Extent> extent;
  Payload payload;
  uint32_t crc = 0;                                             // of the payload
  Result<uint32_t> written{Code::io_error, "not written yet"};  // the block's CRC
};
// Several such blocks, those that lie side by side in one write, and then one sync for each file
// that has got some. What goes wrong with one block, or one write, costs no other. Returns what
// became of the syncs, by segment: before they succeed nothing is durable.
std::map<uint32_t, Result<void>> write_together(std::vector<WholeBlock>& blocks,
                                                BufferPool& buffers);

}  // namespace dfs::storage
