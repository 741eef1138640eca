#include "actors/storage/disk_drain.h"

#include "messages/encoding/crc32c.h"

namespace dfs::storage {

namespace {

constexpr size_t kBlocksAtOnce = 4;  // they share the syncs of the target
constexpr Duration kBetweenPasses = std::chrono::milliseconds(500);
constexpr Duration kAfterTrouble = std::chrono::seconds(5);
constexpr Duration kAfterSkip = std::chrono::milliseconds(1);  // the actor has other work too

// Gives up the write, unless it has ended.
struct OpenWrite {
  OpenWrite(BlockStore& its_store, BlockSpec spec)
      : store(its_store), id(its_store.begin(std::move(spec))) {}
  OpenWrite(const OpenWrite&) = delete;
  OpenWrite& operator=(const OpenWrite&) = delete;
  ~OpenWrite() { store.abandon(id); }

  BlockStore& store;
  const BlockStore::WriteId id;
};

Error block_is_damaged(const BlockKey& key) {
  return {Code::corrupt, "block " + to_string(key) +
                             " is damaged, and waits for its repair; dfsctl fsck names its file"};
}

}  // namespace

void DiskDrain::begin(size_t disk) {
  Progress& progress = progress_[disk];
  progress.archive_left = false;
  progress.trouble.clear();
  if (!std::exchange(progress.runs, true)) scope_.spawn(drain(disk));
}

bool DiskDrain::goes_on(size_t disk) {
  return store_.is_draining(disk) && store_.store(disk) != nullptr;
}

bool DiskDrain::is_empty(size_t disk) {
  const BlockStore* const store = store_.store(disk);
  return store != nullptr && progress_[disk].archive_left && store->stats().blocks == 0 &&
         store->writes() == 0;
}

std::optional<NodeJob> DiskDrain::job() {
  std::optional<NodeJob> job;
  for (size_t disk = 0; disk < store_.size(); ++disk) {
    if (!goes_on(disk) || is_empty(disk)) continue;
    if (!job) job = NodeJob{"disk", "waiting", bytes_moved_, bytes_moved_, blocks_moved_};
    job->total += store_.store(disk)->stats().live_bytes;
    if (progress_[disk].trouble.empty()) job->state = "running";
  }
  return job;
}

// It goes on when the directory is empty: a block comes there if no other directory suits it.
Task<void> DiskDrain::drain(size_t disk) {
  Progress& progress = progress_[disk];
  while (goes_on(disk)) {
    // Only the map tells the class that a block needs.
    if (membership_.epoch() != 0) {
      if (!progress.archive_left) DFS_AWAIT(move_archive(disk));
      progress.after.reset();
      progress.workers = kBlocksAtOnce;
      for (size_t i = 0; i < kBlocksAtOnce; ++i) scope_.spawn(move_blocks(disk));
      while (progress.workers > 0) DFS_AWAIT(worker_ended_.wait());
      progress.trouble = std::exchange(progress.found, {});
    }
    const Duration pause = progress.trouble.empty() ? kBetweenPasses : kAfterTrouble;
    DFS_AWAIT(sleep(bus_, pause));
  }
  progress.runs = false;
}

Task<void> DiskDrain::move_archive(size_t disk) {
  const std::optional<size_t> target = store_.roomiest({}, 0);
  if (!target) {
    progress_[disk].found = "no other disk of the node has room";
    co_return;
  }
  Completion<Result<void>> moved;
  archive_.vacate(store_.path(disk), store_.path(*target), moved.fire());
  const Result<void> outcome = co_await moved;
  progress_[disk].archive_left = outcome.ok();
  if (!outcome) progress_[disk].found = "the archive of the heads stays: " + outcome.error().text;
}

Task<void> DiskDrain::move_blocks(size_t disk) {
  Progress& progress = progress_[disk];
  while (goes_on(disk)) {
    const Result<BlockStore::Found> next = store_.store(disk)->next_block(progress.after);
    if (!next) progress.found = next.error().text;
    if (!next || !next->has_value()) break;
    const BlockKey key = (*next)->first;
    const BlockRow row = (*next)->second;
    progress.after = key;
    const Result<void> moved = DFS_AWAIT(move_block(disk, key, row));
    if (moved) {
      ++blocks_moved_;
      bytes_moved_ += row.bytes();
      continue;
    }
    // A block that was deleted or replaced meanwhile is no trouble.
    if (moved.code() != Code::no_such_block && moved.code() != Code::busy) {
      progress.found = moved.error().text;
      progress.trouble = progress.found;
    }
    DFS_AWAIT(sleep(bus_, kAfterSkip));
  }
  --progress.workers;
  worker_ended_.notify();
}

Task<Result<void>> DiskDrain::move_block(size_t disk, BlockKey key, BlockRow row) {
  const std::string disk_class = membership_.class_of(key.group);
  const std::optional<size_t> target = store_.roomiest(disk_class, row.bytes());
  if (!target) {
    co_return Error{Code::no_space, "no other disk of the node " +
                                        (disk_class.empty() ? "" : "in class " + disk_class + " ") +
                                        "has room; it waits until other nodes have taken blocks "
                                        "over, or until you add a disk"};
  }
  BlockStore& source = *store_.store(disk);
  store_.begin_move(key, row);
  const Result<void> copied = DFS_AWAIT(copy(source, *store_.store(*target), key, row));
  Completion<Result<void>> removed;
  store_.end_move(key, disk, copied ? target : std::nullopt, removed.fire());
  const Result<void> outcome = co_await removed;
  co_return copied ? outcome : copied;
}

// The header names the file and the shard, so the block does not move without it. The store flags
// such a block as bad, and the cluster repairs it. A check tells damage from a passing failure.
Task<Result<ExtentHeader>> DiskDrain::header_of(BlockStore& source, BlockKey key, BlockRow row) {
  Completion<BlockStore::Headers> read;
  source.headers({key}, read.fire());
  BlockStore::Headers headers = co_await read;
  if (headers.front()) co_return std::move(*headers.front());
  Completion<Result<void>> checked;
  source.check(source.check_of(key, row, nullptr), checked.fire());
  const Result<void> outcome = co_await checked;
  if (outcome) co_return Error{Code::busy, "the header was not read"};
  const bool passes = outcome.code() == Code::no_such_block || outcome.code() == Code::busy;
  co_return passes ? outcome.error() : block_is_damaged(key);
}

Task<Result<void>> DiskDrain::copy(BlockStore& source, BlockStore& target, BlockKey key,
                                   BlockRow row) {
  DFS_AWAIT_VALUE(const ExtentHeader header, header_of(source, key, row));
  const OpenWrite write(target, {.key = key,
                                 .epoch = row.epoch,
                                 .capacity = std::max<uint64_t>(row.length, 1),
                                 .path_hint = header.path_hint,
                                 .repair = true,
                                 .file_hint = header.file_hint});
  uint32_t crc = 0;
  for (uint64_t offset = 0; offset == 0 || offset < row.length; offset += kPartBytes) {
    const uint64_t size = std::min<uint64_t>(kPartBytes, row.length - offset);
    DFS_AWAIT(pacer_.take(size));
    Completion<Result<ReadOutcome>> reading;
    source.read(key, offset, size, reading.fire());
    Result<ReadOutcome> read = co_await reading;
    if (read.code() == Code::corrupt) co_return block_is_damaged(key);
    if (!read) co_return read.error();
    crc = crc32c_combine(crc, read->crc32c, size);
    Part part{offset, std::move(read->payload), read->crc32c, offset + size == row.length};
    if (part.last && crc != row.crc32c) co_return block_is_damaged(key);
    if (part.last) part.shard = header.shard;
    Completion<Result<Written>> writing;
    target.write(write.id, std::move(part), writing.fire());
    const Result<Written> written = co_await writing;
    if (!written) co_return written.error();
  }
  co_return Result<void>();
}

}  // namespace dfs::storage
