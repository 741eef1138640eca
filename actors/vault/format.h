// The values in the bucket (README.md). Each is encoded like a message, and evolves like one.
#pragma once

#include <string>
#include <vector>

#include "actors/replica/replica_rows.h"
#include "messages/cluster/servers.h"
#include "messages/cluster/vault.h"

namespace dfs::vault {

inline constexpr uint8_t kFormat = 1;             // of a sealed value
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
  std::vector<uint32_t> stamps = {};  // of each piece; none in vault format 1
  uint64_t stored_bytes = 0;          // the sizes of all its keys; 0 in vault format 1
  LogIndex end() const { return ends.empty() ? base : ends.back(); }
  void append(const Chain& pieces) {
    ends.insert(ends.end(), pieces.ends.begin(), pieces.ends.end());
    stamps.insert(stamps.end(), pieces.stamps.begin(), pieces.stamps.end());
    piece_bytes += pieces.piece_bytes;
    stored_bytes += pieces.stored_bytes;
  }
  static constexpr size_t kFieldsWrittenAlways = 7;  // the hash of the table covers these bytes
  DFS_FIELDS(writer, base, serial, parts, base_bytes, ends, piece_bytes, stamps, stored_bytes)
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
  TimelineOrigin origin = {};
  DFS_FIELDS(incarnation, at, chain, keys, unreadable, brokers, release, origin)
};

}  // namespace dfs::vault
