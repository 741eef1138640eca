#include "actors/replica/snapshot_list.h"

#include <sstream>

namespace dfs {

namespace {

constexpr size_t kSnapshotListBytesMax = 64 << 20;

}  // namespace

// A line for each file: its length and its name.
Result<SnapshotFile> write_snapshot_list(Disk& disk, const std::string& directory,
                                         const std::vector<SnapshotFile>& files) {
  std::string text;
  for (const SnapshotFile& file : files)
    text += std::to_string(file.bytes) + " " + file.name + "\n";
  DFS_CHECK(write_file_atomically(disk, directory + "/" + kSnapshotListName, text));
  return SnapshotFile{kSnapshotListName, text.size()};
}

Result<std::vector<SnapshotFile>> read_snapshot_list(Disk& disk, const std::string& directory) {
  DFS_VALUE(const std::string text,
            read_file(disk, directory + "/" + kSnapshotListName, kSnapshotListBytesMax));
  std::istringstream lines(text);
  std::vector<SnapshotFile> files;
  for (SnapshotFile file; lines >> file.bytes >> file.name;) files.push_back(file);
  if (!lines.eof()) return Error{Code::malformed, "the snapshot's list of files does not decode"};
  return files;
}

}  // namespace dfs
