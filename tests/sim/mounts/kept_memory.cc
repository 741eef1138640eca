#include "tests/sim/mounts/kept_memory.h"

#include <sys/mman.h>
#include <unistd.h>

namespace dfs::sim {

namespace {

constexpr size_t kKeptBytes = size_t{512} << 20;  // only the pages in use take memory

void* map_kept(void* at, int flags, const Descriptor& memory) {
  void* const start =
      ::mmap(at, kKeptBytes, PROT_READ | PROT_WRITE, flags | MAP_NORESERVE, memory.get(), 0);
  DFS_ASSERT(start != MAP_FAILED);
  return start;
}

}  // namespace

MemoryView::MemoryView(const Descriptor& memory) : start_(map_kept(nullptr, MAP_SHARED, memory)) {}

MemoryView::~MemoryView() {
  ::munmap(start_, kKeptBytes);
}

std::span<char> MemoryView::bytes() const {
  return {static_cast<char*>(start_), kKeptBytes};
}

void MemoryView::detach(const Descriptor& memory) {
  start_ = map_kept(start_, MAP_PRIVATE | MAP_FIXED, memory);
}

Descriptor make_kept_memory() {
  Descriptor memory(::memfd_create("kept", MFD_CLOEXEC));
  DFS_ASSERT(::ftruncate(memory.get(), kKeptBytes) == 0);
  return memory;
}

}  // namespace dfs::sim
