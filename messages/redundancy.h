// How a pool protects its blocks: with copies, or with an erasure code.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "messages/feature_levels.h"
#include "messages/message.h"

namespace dfs {

inline constexpr uint32_t kShardsLevel = 2;  // of a storage node that can keep shards
inline constexpr uint32_t kDataShardsMin = 2;
inline constexpr uint32_t kDataShardsMax = 10;
inline constexpr uint32_t kParityShardsMax = 4;
inline constexpr uint32_t kSlotsMax = kDataShardsMax + kParityShardsMax;

// A block becomes `data` + `parity` shards, and any `data` of them give the block. 0+0 means that
// there is no code.
struct ErasureCode {
  uint32_t data = 0;
  uint32_t parity = 0;
  bool is_set() const { return data != 0 || parity != 0; }
  uint32_t slots() const { return is_set() ? data + parity : 1; }  // the groups of one block
  std::string text() const { return std::to_string(data) + "+" + std::to_string(parity); }
  const char* invalid() const {
    if (!is_set()) return nullptr;
    if (data < kDataShardsMin || data > kDataShardsMax) return "a code has 2 to 10 data shards";
    return parity < 1 || parity > kParityShardsMax ? "a code has 1 to 4 parity shards" : nullptr;
  }
  auto operator<=>(const ErasureCode&) const = default;
  DFS_FIELDS(data, parity)
};

// Reads "4+2". Fails with `invalid`.
Result<ErasureCode> parse_code(std::string_view text);

// Copies or a code. For both, "copies" means the number of nodes whose loss destroys a block.
class Redundancy {
 public:
  Redundancy(uint32_t replicas, ErasureCode code) : replicas_(replicas), code_(code) {}

  bool is_coded() const { return code_.is_set(); }
  const ErasureCode& code() const { return code_; }
  uint32_t nodes() const { return is_coded() ? code_.slots() : replicas_; }  // of one block
  uint32_t group_members() const { return is_coded() ? 1 : replicas_; }
  uint32_t nodes_to_read() const { return is_coded() ? code_.data : 1; }

  // So many copies are worth as much as a block on so many nodes; and the reverse.
  uint32_t copies_on(size_t nodes) const {
    return nodes < nodes_to_read() ? 0 : static_cast<uint32_t>(nodes) - nodes_to_read() + 1;
  }
  uint32_t nodes_for(uint32_t copies) const { return std::max(copies, 1u) + nodes_to_read() - 1; }

  // How much content fits into so much disk space.
  uint64_t content_in(uint64_t space) const { return space / nodes() * nodes_to_read(); }

 private:
  uint32_t replicas_;
  ErasureCode code_;
};

// A client that knows no codes sees a band as a group with copies. Each node of the band then reads
// and writes whole blocks for it. The number of such a group is that of the band with this bit.
inline constexpr uint32_t kWholeBand = 1U << 31;
inline constexpr uint32_t kWholeBlocksLevel = 4;  // of a storage node that does so
inline constexpr uint32_t kFramesLevel = 5;       // of one that keeps the frames in a FileHint
constexpr bool is_whole_band(uint32_t group) {
  return (group & kWholeBand) != 0;
}

// The receipt of a whole block names each node together with its slot, in one number.
struct NodeInSlot {
  static constexpr int kNodeBits = 28;
  uint32_t slot = 0;
  uint32_t node = 0;
  uint32_t number() const { return slot << kNodeBits | node; }
  static NodeInSlot of(uint32_t number) {
    return {number >> kNodeBits, number & ((1U << kNodeBits) - 1)};
  }
};

// What each shard says about its block. A repair and a rebuild need it.
struct ShardHint {
  ErasureCode code = {};  // not set: this is a whole block
  uint32_t slot = 0;
  uint64_t block_length = 0;
  uint32_t block_crc32c = 0;
  std::vector<uint32_t> crcs = {};  // of all shards, by slot
  const char* invalid() const {
    if (const char* why = code.invalid()) return why;
    if (crcs.size() != (code.is_set() ? code.slots() : 0)) return "the shards lack checksums";
    return slot >= code.slots() ? "the code has no such slot" : nullptr;
  }
  bool operator==(const ShardHint&) const = default;
  DFS_FIELDS(code, slot, block_length, block_crc32c, crcs)
};

}  // namespace dfs
