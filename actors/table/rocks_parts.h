// The files that hold the rows of a RocksDB now: sorted tables, and blob files with large values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/disk.h"

namespace rocksdb {
class DB;
}

namespace dfs {

struct RocksPart {
  std::string path;
  uint64_t bytes = 0;
  std::optional<uint32_t> crc32c;  // of the whole file; files of earlier versions have none
  bool is_blob = false;
  uint64_t dead_bytes = 0;  // of a blob file: values that a compaction has found to be unused
};

std::vector<RocksPart> parts_of(rocksdb::DB& db);

// Calls `visit` for each value of a blob file, used or not, until it returns false. Blocks.
using VisitBlob = std::function<bool(const std::string& key, uint64_t value_bytes)>;
Result<void> each_blob(Disk& disk, const std::string& path, const VisitBlob& visit);

}  // namespace dfs
