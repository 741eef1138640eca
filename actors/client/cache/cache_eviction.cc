#include "actors/client/cache/cache_eviction.h"

#include <algorithm>
#include <deque>
#include <tuple>

namespace dfs {

namespace {

constexpr uint64_t kSmallShare = 10;  // one of so many parts
constexpr uint64_t kUsesMax = 3;      // more are forgotten, so that nothing stays for ever

}  // namespace

Eviction evict(std::vector<CacheEntry> entries, uint64_t bytes_max, uint64_t* next_order) {
  std::sort(entries.begin(), entries.end(), [](const CacheEntry& a, const CacheEntry& b) {
    return std::tie(a.order, a.name) < std::tie(b.order, b.name);
  });
  std::deque<CacheEntry> small, main;
  uint64_t bytes = 0;
  uint64_t small_bytes = 0;
  for (CacheEntry& entry : entries) {
    bytes += entry.bytes;
    if (entry.pinned) continue;
    entry.uses = std::min(entry.uses, kUsesMax);
    if (!entry.in_main) small_bytes += entry.bytes;
    (entry.in_main ? main : small).push_back(std::move(entry));
  }
  const uint64_t first_move = *next_order;
  Eviction eviction;
  while (bytes > bytes_max && !(small.empty() && main.empty())) {
    const bool small_is_large = small_bytes > bytes_max / kSmallShare;
    const bool from_small = !small.empty() && (small_is_large || main.empty());
    std::deque<CacheEntry>& queue = from_small ? small : main;
    CacheEntry entry = std::move(queue.front());
    queue.pop_front();
    if (from_small) small_bytes -= entry.bytes;
    if (entry.uses == 0) {
      bytes -= entry.bytes;
      eviction.removed.push_back(std::move(entry));
      continue;
    }
    entry.uses = from_small ? 0 : entry.uses - 1;
    entry.in_main = true;
    entry.order = (*next_order)++;
    main.push_back(std::move(entry));
  }
  std::copy_if(main.begin(), main.end(), std::back_inserter(eviction.moved),
               [&](const CacheEntry& entry) { return entry.order >= first_move; });
  return eviction;
}

}  // namespace dfs
