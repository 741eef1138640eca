// The run of reads of one open file that follow each other. The mount reads ahead of it.
#pragma once

#include <memory>

#include "actors/client/transfers/slice_reader.h"

namespace dfs::mount {

class ReadStream {
 public:
  // True if the program reads in order. A flow in `background` then fetches what follows.
  bool follow(const FileRange& range, uint64_t file_size, std::shared_ptr<SliceReader> slices,
              TaskScope& background);

 private:
  struct Run {
    uint64_t next = 0;
    uint64_t bytes = 0;
    uint64_t ahead = 0;  // up to there it was read ahead
    bool reading_ahead = false;
  };
  static Task<void> read_ahead(std::shared_ptr<SliceReader> slices, std::shared_ptr<Run> run,
                               uint64_t until);

  const std::shared_ptr<Run> run_ = std::make_shared<Run>();
};

// lseek(2) with SEEK_DATA or SEEK_HOLE.
Task<Result<uint64_t>> seek_in(SliceReader& slices, const InodeInfo& file, uint64_t offset,
                               bool data);

}  // namespace dfs::mount
