// What the downloads of a gateway share: memory, and the hot objects.
#pragma once

#include <atomic>
#include <memory>

#include "actors/gateway/common/hot_objects.h"
#include "actors/gateway/common/transfer_memory.h"
#include "actors/gateway/http/guarded.h"

namespace dfs::gateway {

// Of all actors.
struct AllDownloads {
  explicit AllDownloads(uint64_t hot_bytes) : hot(HotObjects(hot_bytes)) {}

  Guarded<HotObjects> hot;
  std::atomic<size_t> under_way = 0;
};

// Of one actor.
class Downloads {
 public:
  // The windows of all actors together, unless there are too many for the smallest ones.
  static constexpr uint64_t kWindowsBytes = 16 << 20;
  static constexpr uint64_t kWindowBytesMin = 256 << 10;
  static constexpr uint64_t kWindowBytesMax = 4 << 20;  // more would leave the processor's cache
  static constexpr size_t kAheadMax = 16;               // downloads that may read ahead

  // A download counts as long as this lives.
  class UnderWay {
   public:
    explicit UnderWay(Downloads& downloads);
    ~UnderWay();
    UnderWay(const UnderWay&) = delete;
    UnderWay& operator=(const UnderWay&) = delete;

   private:
    Downloads& downloads_;
  };

  explicit Downloads(AllDownloads& all) : all_(all) {}

  Guarded<HotObjects>& hot() { return all_.hot; }
  uint64_t window_bytes() const;  // it shrinks with the number of downloads
  bool read_ahead() const { return all_.under_way <= kAheadMax; }
  // For a window on its way from the nodes. Each actor has the share of its downloads.
  Task<std::shared_ptr<TransferMemory::Share>> take_memory(Bus& bus, std::string user,
                                                           uint64_t window);

 private:
  AllDownloads& all_;
  size_t own_ = 0;
  TransferMemory fetching_{kWindowsBytes};
};

}  // namespace dfs::gateway
