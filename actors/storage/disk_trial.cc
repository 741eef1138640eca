#include "actors/storage/disk_trial.h"

#include <cstring>

namespace dfs::storage {

Result<std::string> try_disk(Disk& disk, const std::string& path, std::string_view bytes) {
  AlignedBuffer written(kDiskAlignment);
  AlignedBuffer read(kDiskAlignment);
  std::memset(written.data(), 0, written.size());
  std::memcpy(written.data(), bytes.data(), bytes.size());
  DFS_VALUE(auto file, disk.open(path, {.create = true, .direct = true}));
  DFS_CHECK(file->write_at(0, written.data(), written.size()));
  DFS_CHECK(file->sync());
  DFS_VALUE(const size_t size, file->read_at(0, read.data(), read.size()));
  if (size != written.size() || std::memcmp(read.data(), written.data(), size) != 0)
    return Error{Code::corrupt, path + " has other bytes than the node has written"};
  file.reset();
  DFS_CHECK(disk.remove(path));
  return std::string(read.data(), read.data() + bytes.size());
}

}  // namespace dfs::storage
