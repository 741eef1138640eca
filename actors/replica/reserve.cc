#include "actors/replica/reserve.h"

namespace dfs {

namespace {

constexpr const char* kReserveName = "/reserve";

}  // namespace

bool take_reserve(Disk& disk, const std::string& directory, uint64_t bytes) {
  {
    const auto file = disk.open(directory + kReserveName, {.create = true});
    if (file && (*file)->allocate(0, bytes)) return true;
  }
  release_reserve(disk, directory);
  return false;
}

// If it stays, the write that needs the space says so.
void release_reserve(Disk& disk, const std::string& directory) {
  if (disk.remove(directory + kReserveName)) disk.free_removed(directory);
}

}  // namespace dfs
