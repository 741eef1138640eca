// How the heads keep their archive.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/table.h"
#include "broker/bus.h"
#include "messages/sealing_keys.h"

namespace dfs::archive {

struct Settings {
  bool kept = false;
  bool tells_nodes = false;  // how far the log has come (HeadsMark); a restore needs it
  SealingKeys secret = {};   // the same on every head; empty: anybody can read the archive
  Duration piece_period = std::chrono::seconds(2);
  // An older archive makes health "degraded", and nodes delete blocks without it.
  Duration patience = std::chrono::seconds(60);
  // A new base is due when the logs since the last one are larger than it, and than this.
  uint64_t log_bytes_min = 64 << 20;
  Duration base_period = std::chrono::hours(24);  // or after this time, if anything changed
  uint64_t log_file_bytes = 8 << 20;              // a new leader reads one such file
  // Makes an empty table in that directory, to check the archive. It runs on the pool.
  std::function<Result<std::unique_ptr<Table>>(const std::string& directory)> open_table = {};
};

}  // namespace dfs::archive
