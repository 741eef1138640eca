// Table over RocksDB.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "actors/table.h"

namespace dfs {

inline constexpr uint64_t kTableMemoryDefault = 64 << 20;

struct RocksTableSettings {
  std::string directory;
  bool write_ahead_log = true;  // false: Durability::later survives only flush(); the owner replays
  // Half of it caches rows from the disk, and each of two write buffers takes a quarter.
  uint64_t memory_bytes = kTableMemoryDefault;

  uint64_t cache_bytes() const { return memory_bytes / 2; }
  uint64_t write_buffer_bytes() const { return memory_bytes / 4; }
};

// Blocks; called while a process starts.
Result<std::unique_ptr<Table>> open_rocks_table(RocksTableSettings settings);

}  // namespace dfs
