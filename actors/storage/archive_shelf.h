// The files of the heads' archive on this node, and the mark that the node remembers. The node
// cannot read these files. All calls block.
#pragma once

#include <string>
#include <vector>

#include "actors/disk.h"
#include "messages/cluster/archive.h"

namespace dfs::storage {

class ArchiveShelf {
 public:
  // Uses the data directory that has an archive already, or else the first one.
  static Result<ArchiveShelf> in(Disk& disk, const std::vector<std::string>& directories);
  // Leaves no archive in the directory `from`. If that one is in use, it moves to `to` first. After
  // a crash, in() finds a whole archive.
  static Result<void> vacate(Disk& disk, const std::vector<std::string>& directories,
                             const std::string& from, const std::string& to);

  Result<ArchiveFiles> list(const std::string& after) const;
  Result<std::string> read(const ReadArchive& request) const;
  Result<void> write(const WriteArchive& request, std::string_view bytes) const;
  Result<void> drop(const std::vector<std::string>& names) const;

  Result<HeadsMark> load_mark() const;  // an empty one if there is none
  Result<void> save_mark(const HeadsMark& mark) const;

 private:
  ArchiveShelf(Disk& disk, std::string directory)
      : disk_(&disk), directory_(std::move(directory)) {}
  std::string path_of(const std::string& name) const { return directory_ + "/" + name; }
  Result<void> check_room(uint64_t bytes) const;
  Result<void> copy_file(const std::string& name, const ArchiveShelf& target) const;

  Disk* disk_;
  std::string directory_;
};

}  // namespace dfs::storage
