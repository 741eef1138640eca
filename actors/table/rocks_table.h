// Table over RocksDB.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "actors/table.h"

namespace dfs {

inline constexpr uint64_t kTableMemoryDefault = 64 << 20;
inline constexpr std::chrono::hours kTableScrubPeriodDefault{24};
inline constexpr uint64_t kTableScrubRateDefault = 20 << 20;

struct RocksTableSettings {
  std::string directory;
  bool write_ahead_log = true;  // false: Durability::later survives only flush(); the owner replays
  // Half of it caches rows from the disk, and each of two write buffers takes a quarter.
  uint64_t memory_bytes = kTableMemoryDefault;
  // The size of its disk; 0: large. On a small disk, a flush and a compaction write less at once.
  uint64_t disk_bytes = 0;
  // It gives back the space of removed rows, and scrubs its files. Not with a write-ahead log.
  bool tended = false;
  std::chrono::nanoseconds scrub_period = kTableScrubPeriodDefault;  // between two passes
  uint64_t scrub_bytes_per_second = kTableScrubRateDefault;          // 0: no limit
  // If its files have rotted, it opens without rows: each use fails, until restore().
  bool opens_damaged = false;

  uint64_t cache_bytes() const { return memory_bytes / 2; }
  uint64_t write_buffer_bytes() const { return std::min(memory_bytes / 4, share_of_disk(64)); }
  uint64_t first_level_bytes() const { return std::min<uint64_t>(64 << 20, share_of_disk(128)); }
  uint64_t share_of_disk(uint64_t parts) const {
    return disk_bytes == 0 ? UINT64_MAX : std::max<uint64_t>(1 << 20, disk_bytes / parts);
  }
};

// Blocks; called while a process starts.
Result<std::unique_ptr<Table>> open_rocks_table(RocksTableSettings settings);

}  // namespace dfs
