// The content of files that were read again and again, in bounded memory. It knows neither paths
// nor rights: a reader comes with what the heads have just told it about the file.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "messages/inode_info.h"
#include "messages/lru_list.h"
#include "messages/payload.h"
#include "messages/remembered.h"

namespace dfs::gateway {

class HotObjects {
 public:
  static constexpr uint64_t kObjectBytesMax = 4 << 20;
  static constexpr uint64_t kBesideContent = 512;  // the memory that each object takes besides
  using Buffer = std::shared_ptr<std::string>;

  explicit HotObjects(uint64_t bytes_max) : bytes_max_(bytes_max) {}

  // The name of this content; empty if it is never kept.
  std::string name_of(const InodeInfo& info) const;
  // The whole content, or nothing.
  Payload find(const std::string& name);
  // Notes that the whole content is read from the nodes. Returns an empty buffer for it if that has
  // happened shortly before, and there is room. So a scan of many files displaces nothing.
  Buffer admit(const std::string& name, uint64_t size);
  // Takes a buffer of admit() that is full.
  void keep(const std::string& name, const Buffer& content);

  // With buffers that are being filled, and displaced objects that are still being sent.
  uint64_t bytes() const { return *bytes_; }
  uint64_t hits() const { return hits_; }
  uint64_t misses() const { return misses_; }

 private:
  static constexpr size_t kSeenMax = 16'384;

  uint64_t bytes_max_;
  std::shared_ptr<std::atomic<uint64_t>> bytes_ = std::make_shared<std::atomic<uint64_t>>(0);
  LruList<std::string, Payload> kept_;
  uint64_t fetched_ = 0;                 // bytes of all calls of admit()
  Remembered<uint64_t> seen_{kSeenMax};  // `fetched_` at the last call with this name
  uint64_t hits_ = 0;
  uint64_t misses_ = 0;
};

}  // namespace dfs::gateway
