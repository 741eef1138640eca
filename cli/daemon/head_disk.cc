#include "cli/daemon/head_disk.h"

#include <algorithm>

#include "actors/replica/identity.h"
#include "actors/replica/reserve.h"

namespace dfs::cli {

namespace {

// What a disk of 64 MiB has left when it is formatted.
constexpr uint64_t kHeadDiskBytesMin = 48 << 20;
constexpr uint64_t kSegmentsPerDisk = 64;
constexpr uint64_t kHeadSegmentBytesMin = 1 << 20;

Error too_small(const std::string& path, uint64_t bytes) {
  return {Code::invalid, "data directory " + path + ": its disk has " +
                             std::to_string(bytes >> 20) + " MiB, and a head needs at least " +
                             std::to_string(kHeadDiskBytesMin >> 20) + " MiB; use a larger disk"};
}

}  // namespace

Result<DataDirectory> open_head_directory(const DaemonOptions& options, ReplicaSettings& replica) {
  DFS_VALUE(DataDirectory data, take_directory(options.data, "monitor"));
  // A start writes some files. The replica takes the reserve again.
  release_reserve(*data.disk, options.data);
  DFS_VALUE(const DiskSpace space, data.disk->space(options.data));
  DFS_VALUE(const auto identity, load_identity(*data.disk, options.data));
  RocksTableSettings table;
  if (space.total_bytes != 0) {
    if (!identity && space.total_bytes < kHeadDiskBytesMin) {
      return too_small(options.data, space.total_bytes);
    }
    table.disk_bytes = space.total_bytes;
    const uint64_t segment = std::max(kHeadSegmentBytesMin, space.total_bytes / kSegmentsPerDisk);
    replica.segment_bytes = std::min(replica.segment_bytes, segment);
  }
  replica.reserve_bytes = std::max(kTableMemoryDefault, options.table_memory);
  replica.starts_without_table = true;
  table.write_ahead_log = false;
  table.memory_bytes = options.table_memory;
  table.tended = true;
  table.opens_damaged = true;
  table.scrub_period = options.table_scrub_period;
  table.scrub_bytes_per_second = options.table_scrub_rate;
  DFS_CHECK(open_table_in(data, options.data, std::move(table)));
  return data;
}

}  // namespace dfs::cli
