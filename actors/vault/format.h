// The values in the bucket (README.md). Each is encoded like a message, and evolves like one.
#pragma once

#include <string>
#include <vector>

#include "actors/replica/replica_rows.h"
#include "messages/cluster/servers.h"

namespace dfs::vault {

inline constexpr uint8_t kFormat = 1;
inline constexpr uint64_t kChunkBytes = 8 << 20;  // of an object, in one key

constexpr uint64_t chunks_of(uint64_t bytes) {
  return (bytes + kChunkBytes - 1) / kChunkBytes;
}

// Who writes the vault. The claim with the highest number counts.
struct Claim {
  uint64_t incarnation = 0;
  uint64_t token = 0;  // random; each restore and each new vault draws one
  bool operator==(const Claim&) const = default;
  DFS_FIELDS(incarnation, token)
};

// A base of the table, and the pieces of the log behind it.
struct Chain {
  uint64_t writer = 0;
  LogIndex base = 0;
  uint64_t serial = 0;  // random; it tells two bases of one entry apart
  uint32_t parts = 0;   // of the base; 0: there is none
  uint64_t base_bytes = 0;
  std::vector<LogIndex> ends = {};  // the last entry of each piece
  uint64_t piece_bytes = 0;
  LogIndex end() const { return ends.empty() ? base : ends.back(); }
  DFS_FIELDS(writer, base, serial, parts, base_bytes, ends, piece_bytes)
};

// The bucket has the table at this entry, and each object that the table needs.
struct Point {
  uint64_t incarnation = 0;
  AppliedRow at = {};
  Chain chain = {};
  HeadKeys keys = {};                     // so a kit outlives a change of the cluster's keys
  uint64_t unreadable = 0;                // objects that it lacks even so
  std::vector<std::string> brokers = {};  // of the heads; a restore asks whether they still run
  std::string release = {};               // of the head that wrote it
  DFS_FIELDS(incarnation, at, chain, keys, unreadable, brokers, release)
};

}  // namespace dfs::vault
