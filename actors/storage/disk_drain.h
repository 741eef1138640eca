// Empties data directories: it moves their blocks and the archive to the other directories of the
// node (copies.md).
#pragma once

#include <array>
#include <optional>
#include <string>

#include "actors/storage/archive_desk.h"
#include "actors/storage/pacer.h"
#include "actors/storage/volumes.h"

namespace dfs::storage {

class DiskDrain {
 public:
  DiskDrain(Bus& bus, Volumes& store, const Membership& membership, ArchiveDesk& archive,
            Pacer& pacer)
      : bus_(bus), store_(store), membership_(membership), archive_(archive), pacer_(pacer) {}

  // Works on the directory with this number for as long as Volumes says that it is draining.
  void begin(size_t disk);
  void stop() { scope_.clear(); }

  bool is_empty(size_t disk);
  // Why the last pass has left something there; empty: it has not.
  const std::string& trouble(size_t disk) const { return progress_[disk].trouble; }
  std::optional<NodeJob> job();  // nothing: no directory has anything left to move

 private:
  struct Progress {
    bool runs = false;
    bool archive_left = false;
    std::optional<BlockKey> after;  // the last block that this pass has taken
    size_t workers = 0;
    std::string found;  // the trouble of this pass
    std::string trouble;
  };

  bool goes_on(size_t disk);
  Task<void> drain(size_t disk);
  Task<void> move_archive(size_t disk);
  Task<void> move_blocks(size_t disk);
  Task<Result<void>> move_block(size_t disk, BlockKey key, BlockRow row);
  Task<Result<ExtentHeader>> header_of(BlockStore& source, BlockKey key, BlockRow row);
  Task<Result<void>> copy(BlockStore& source, BlockStore& target, BlockKey key, BlockRow row);

  Bus& bus_;
  Volumes& store_;
  const Membership& membership_;
  ArchiveDesk& archive_;
  Pacer& pacer_;
  std::array<Progress, kDirectoriesMax> progress_;
  uint64_t blocks_moved_ = 0;
  uint64_t bytes_moved_ = 0;
  Signal worker_ended_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::storage
