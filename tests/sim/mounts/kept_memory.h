// The memory that outlives the worker of a simulated mount (actors/mount/keeper.md).
#pragma once

#include <deque>
#include <span>

#include "actors/client/descriptor.h"

namespace dfs::sim {

// One worker's view of it. Jobs of the pool may use a view until the end of the world.
class MemoryView {
 public:
  explicit MemoryView(const Descriptor& memory);
  ~MemoryView();
  MemoryView(const MemoryView&) = delete;
  MemoryView& operator=(const MemoryView&) = delete;

  std::span<char> bytes() const;
  // No other view gets what is stored from now on. So the destructors of a dead worker change no
  // note.
  void detach(const Descriptor& memory);

 private:
  void* start_;
};
using MemoryViews = std::deque<MemoryView>;

Descriptor make_kept_memory();

}  // namespace dfs::sim
