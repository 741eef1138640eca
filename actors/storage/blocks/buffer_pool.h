// Aligned buffers that are used again. Fresh memory costs a page fault per 4 KiB, which is as dear
// as copying it.
#pragma once

#include <array>
#include <atomic>
#include <memory>
#include <utility>

#include "actors/disk.h"
#include "messages/payload.h"
#include "messages/types.h"

namespace dfs::storage {

// take() and the release of a buffer may happen on any thread at once (libzmq releases a sent
// payload on its I/O thread). Buffers may outlive the pool.
class BufferPool {
 public:
  // Room for one part with a header before it and a tail behind it, or a part's covering chunks.
  static constexpr size_t kBufferBytes = kPartBytes + 128 * 1024;
  static constexpr size_t kKeptMax = 32;  // released buffers kept; more go back to the system

  BufferPool() : shelf_(std::make_shared<Shelf>()) {}

  // kBufferBytes bytes, contents undefined.
  std::shared_ptr<uint8_t> take() {
    uint8_t* bytes = nullptr;
    for (auto& slot : shelf_->slots) {
      bytes = slot.exchange(nullptr, std::memory_order_acquire);
      if (bytes != nullptr) break;
    }
    if (bytes == nullptr) {
      bytes = static_cast<uint8_t*>(std::aligned_alloc(kDiskAlignment, kBufferBytes));
      DFS_ASSERT(bytes != nullptr);
    }
    shelf_->taken.fetch_add(1, std::memory_order_relaxed);
    return {bytes, Release{shelf_}};
  }

  // For a receiver in this process, which may keep the bytes as long as it likes. Their buffer no
  // longer counts as taken. Few bytes get a copy, so that they do not keep a whole buffer.
  static Payload hand_over(Payload bytes) {
    if (bytes.size() <= kPartBytes / 2) return Payload::of(std::string(bytes.view()));
    if (auto* const release = std::get_deleter<Release>(bytes.owner())) release->stop_counting();
    return bytes;
  }

  // Buffers that are out, a moment ago.
  size_t taken() const { return shelf_->taken.load(std::memory_order_relaxed); }

 private:
  struct Shelf {
    std::array<std::atomic<uint8_t*>, kKeptMax> slots{};
    std::atomic<size_t> taken = 0;
    void put(uint8_t* bytes) {
      for (auto& slot : slots) {
        uint8_t* empty = nullptr;
        if (slot.compare_exchange_strong(empty, bytes, std::memory_order_release,
                                         std::memory_order_relaxed)) {
          return;
        }
      }
      std::free(bytes);
    }
    ~Shelf() {
      for (auto& slot : slots) std::free(slot.load());
    }
  };
  struct Release {
    std::shared_ptr<Shelf> shelf;
    bool counts = true;
    void stop_counting() {
      if (std::exchange(counts, false)) shelf->taken.fetch_sub(1, std::memory_order_relaxed);
    }
    void operator()(uint8_t* bytes) {
      stop_counting();
      shelf->put(bytes);
    }
  };
  std::shared_ptr<Shelf> shelf_;
};

}  // namespace dfs::storage
