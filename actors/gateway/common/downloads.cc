#include "actors/gateway/common/downloads.h"

#include "messages/types.h"

namespace dfs::gateway {

Downloads::UnderWay::UnderWay(Downloads& downloads) : downloads_(downloads) {
  ++downloads_.own_;
  ++downloads_.all_.under_way;
}

Downloads::UnderWay::~UnderWay() {
  --downloads_.own_;
  --downloads_.all_.under_way;
}

// A power of two, so that windows begin where parts do.
uint64_t Downloads::window_bytes() const {
  const size_t under_way = all_.under_way;
  uint64_t window = kWindowBytesMax;
  while (window > kWindowBytesMin && window * under_way > kWindowsBytes) window /= 2;
  return window;
}

// Nodes send whole parts. What waits here does so for others that come from the nodes, and never
// for a client.
Task<std::shared_ptr<TransferMemory::Share>> Downloads::take_memory(Bus& bus, std::string user,
                                                                    uint64_t window) {
  const size_t all = std::max<size_t>(all_.under_way, 1);
  fetching_.resize(static_cast<int64_t>(kWindowsBytes * own_ / all));
  const auto bytes = static_cast<int64_t>(std::max<uint64_t>(window, kPartBytes));
  return fetching_.take(bus, std::move(user), bytes, bytes);
}

}  // namespace dfs::gateway
