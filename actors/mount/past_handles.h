// The open files and directories of the past, by the kernel's numbers for them.
#pragma once

#include <map>
#include <memory>
#include <span>

#include "actors/mount/past_tree.h"
#include "actors/mount/read_stream.h"

namespace dfs::mount {

class PastFile : public std::enable_shared_from_this<PastFile> {
 public:
  PastFile(PastTree& tree, MountCommon& common, PastFileNote opened);

  Task<Result<std::vector<Payload>>> read(FileRange range);
  Task<Result<uint64_t>> seek(uint64_t offset, bool data) {
    return seek_in(slices, opened.info, offset, data);
  }

  const PastFileNote opened;
  SliceReader slices;

 private:
  MountCommon& common_;
  ReadStream stream_;
};

// A position always means the same entry. So a successor needs no note, and counts from the start.
class PastListing {
 public:
  // The entries from that position on, good until the next call. None: the end.
  Task<Result<std::span<const PastEntry>>> read(PastTree& tree, Who who, Node node,
                                                uint64_t position);

 private:
  PastPage page_{{}, true};
  uint64_t first_ = 0;  // the position of the page
};

class PastHandles {
 public:
  PastHandles(PastTree& tree, MountCommon& common) : tree_(tree), common_(common) {}

  void inherit();
  Task<Result<void>> open_file(uint64_t handle, Who who, Node node, OpenMode mode);
  std::shared_ptr<PastFile> file(uint64_t handle) const { return files_.at(handle).file; }
  // An open file keeps its attributes, also when its snapshot is gone.
  std::optional<InodeView> attributes_of_open(Node node) const;
  std::shared_ptr<PastListing> listing(uint64_t handle);
  void release(uint64_t handle);
  size_t open_files() const { return files_.size(); }

 private:
  struct Held {
    std::shared_ptr<PastFile> file;
    Note note;
  };

  PastTree& tree_;
  MountCommon& common_;
  std::map<uint64_t, Held> files_;
  std::map<uint64_t, std::shared_ptr<PastListing>> listings_;
};

}  // namespace dfs::mount
