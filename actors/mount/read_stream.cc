#include "actors/mount/read_stream.h"

#include "actors/mount/heads/errors.h"

namespace dfs::mount {

namespace {

constexpr uint64_t kAheadBytesMax = 16 << 20;
constexpr uint64_t kStreamBytesMin = 256 * 1024;  // in a row; then the reader counts as sequential
constexpr uint64_t kReorderedBytes = 2 << 20;  // the kernel's reads ahead may overtake each other

}  // namespace

Task<void> ReadStream::read_ahead(std::shared_ptr<SliceReader> slices, std::shared_ptr<Run> run,
                                  uint64_t until) {
  run->reading_ahead = true;
  const uint64_t from = run->ahead;
  const uint64_t reached = DFS_AWAIT(slices->read_ahead({from, until - from}));
  if (run->ahead == from) run->ahead = reached;
  run->reading_ahead = false;
}

bool ReadStream::follow(const FileRange& range, uint64_t file_size,
                        std::shared_ptr<SliceReader> slices, TaskScope& background) {
  Run& run = *run_;
  const uint64_t jump = std::max(range.offset, run.next) - std::min(range.offset, run.next);
  if (jump > std::min(kReorderedBytes, 2 * range.length)) run.bytes = run.ahead = 0;
  const bool in_order = run.bytes >= kStreamBytesMin;
  run.bytes += range.length;
  run.next = range.end();
  run.ahead = std::max(run.ahead, range.offset);
  const uint64_t window = std::min(kAheadBytesMax, 2 * run.bytes);
  const uint64_t until = std::min(file_size, range.end() + window);
  if (in_order && !run.reading_ahead && run.ahead < until) {
    background.spawn(read_ahead(std::move(slices), run_, until));
  }
  return in_order;
}

Task<Result<uint64_t>> seek_in(SliceReader& slices, const InodeInfo& file, uint64_t offset,
                               bool data) {
  const uint64_t size = file.size;
  if (offset >= size) co_return posix_error(ENXIO);
  if (file.holes == 0) co_return data ? offset : size;
  while (offset < size) {
    DFS_AWAIT_VALUE(const std::vector<SliceRun> runs, slices.runs({offset, size - offset}));
    for (const SliceRun& run : runs) {
      if (run.is_hole() != data) co_return offset;
      offset += run.length;
    }
  }
  if (data) co_return posix_error(ENXIO);
  co_return size;
}

}  // namespace dfs::mount
