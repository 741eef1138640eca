// The space of removed blocks that a node keeps for a while. If a whole segment becomes empty in
// that time, new blocks overwrite it: many disks do that faster than they fill new space.
// Pure bookkeeping on the actor's thread; formats.md has the rules.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "actors/storage/blocks/segments.h"
#include "broker/bus.h"

namespace dfs::storage {

class RestingSpace {
 public:
  static constexpr size_t kSegmentsMax = 4;
  static constexpr size_t kRangesMax = 32 * 1024;  // the next start may have to punch them all

  explicit RestingSpace(const Segments& segments) : segments_(segments) {}

  // All ranges of a segment rest until the time that came with the first one.
  void add(const FreeRange& range, Instant until);
  // Takes out the ranges whose time is over, and those that exceed a limit.
  std::vector<FreeRange> take_surplus(Instant now, uint64_t bytes_max);
  std::vector<FreeRange> take(uint32_t segment);

  // The segment with the most resting bytes among those that nothing else uses: no block, no write
  // and no job.
  std::optional<uint32_t> reusable() const;
  uint64_t bytes() const { return bytes_; }
  uint64_t bytes_of(uint32_t segment) const;

 private:
  struct Rest {
    Instant until;
    uint64_t bytes = 0;
    std::vector<FreeRange> ranges = {};
  };
  std::optional<uint32_t> first_to_go(Instant now, uint64_t bytes_max) const;

  const Segments& segments_;
  std::map<uint32_t, Rest> rests_;  // by segment
  uint64_t bytes_ = 0;
  size_t ranges_ = 0;
};

}  // namespace dfs::storage
