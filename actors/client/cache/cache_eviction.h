// What leaves the cache when room is needed: S3-FIFO (Yang, Zhang, Qiu, Yue, Rashmi: "FIFO queues
// are all you need for cache eviction", SOSP 2023). What is new waits in a small queue, a tenth of
// the whole. There most of what is read once leaves it again, so that reading much once does not
// drive out what is read often. A use changes one number and no order, which several processes can
// do without talking to each other. Unlike there, a single further use is enough to stay: people
// read less often than programs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace dfs {

struct CacheEntry {
  std::string name;
  uint64_t bytes = 0;
  uint64_t order = 0;    // its place in its queue; the lowest is looked at first
  bool in_main = false;  // else in the small queue
  uint64_t uses = 0;     // since it entered the queue
  uint64_t served = 0;   // bytes, ever
  bool pinned = false;   // stays
};

struct Eviction {
  std::vector<CacheEntry> removed;
  std::vector<CacheEntry> moved;  // with their new places
};

// Leaves at most `bytes_max`, or only what is pinned. Places are counted on from `next_order`.
Eviction evict(std::vector<CacheEntry> entries, uint64_t bytes_max, uint64_t* next_order);

}  // namespace dfs
