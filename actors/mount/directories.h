// Reading directories: for readdir(3), and ahead of a program that looks at one name after the
// other.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <span>

#include "actors/mount/common.h"

namespace dfs::mount {

struct DirectoryPage {
  std::vector<ListEntry> entries;
  AsOf as_of;
  uint64_t changes = 0;  // NamesAhead::changes() when the question left
};

// git status, make and rsync look up names in their order. One listing then answers the next ones.
class NamesAhead {
 public:
  explicit NamesAhead(MountCommon& common) : common_(common) {}

  // The inode of the name, if a fresh listing has it. A missing name is always the heads' to tell.
  Task<std::optional<KnownInode>> find(Caller as, Ino directory, std::string name);
  // This mount changes a name, or found one out of date. No listing from before counts any more.
  void forget();
  uint64_t changes() const { return changes_; }
  bool is_fresh(const DirectoryPage& page) const;

 private:
  struct Looked {
    std::string last;
    uint32_t in_order = 0;  // look-ups in a row
    DirectoryPage page;
  };
  std::optional<KnownInode> find_in(const DirectoryPage& page, const std::string& name) const;

  MountCommon& common_;
  uint64_t changes_ = 0;
  std::map<std::pair<Ino, uint32_t>, Looked> looked_;  // by directory and user
};

// An open directory. Each page begins behind the last name of the page before. So no name is left
// out or told twice, whatever others remove meanwhile.
class DirectoryReader {
 public:
  DirectoryReader(MountCommon& common, const NamesAhead& ahead, Ino ino, Caller as)
      : common_(common), ahead_(ahead), ino_(ino), as_(std::move(as)) {
    common_.open_directories.insert(ino_);
  }
  ~DirectoryReader() {
    common_.open_directories.erase(common_.open_directories.find(ino_));
    if (stops_filling) stops_filling();
  }
  DirectoryReader(const DirectoryReader&) = delete;
  DirectoryReader& operator=(const DirectoryReader&) = delete;

  // The kernel serves these names by itself, but may come back at any position.
  void continue_after(const Listing& listing);
  bool fills_kernel() const { return stops_filling != nullptr; }
  std::function<void()> stops_filling;
  bool kernel_keeps = false;

  // The kernel gets the reader under this number. A successor finds it from now on.
  void keep(uint64_t number);
  void inherit(Inherited<PageNote> page);

  // The entries from that position on, good until the next call. None: the end.
  Task<Result<std::span<const ListEntry>>> read(uint64_t position);
  const DirectoryPage& page() const { return page_; }

 private:
  void go_back(uint64_t position);
  void note_names(uint64_t first);

  MountCommon& common_;
  const NamesAhead& ahead_;
  const Ino ino_;
  const Caller as_;
  DirectoryPage page_;
  uint64_t end_ = 0;  // the position behind the page
  bool more_ = true;
  std::deque<std::string> names_;  // the last ones before end_, for seekdir(3)
  uint64_t number_ = 0;
  Note note_;
  std::map<uint64_t, Note> page_notes_;  // of names_, by their first position
};

}  // namespace dfs::mount
