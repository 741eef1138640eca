// Foresees what the heads will make of a change, so that a write-back mount can answer at once. It
// foresees only successes, and only within the allowance of a lease. The heads judge everything
// else themselves, after the queue.
#pragma once

#include "actors/mount/heads/inquiry.h"

namespace dfs::mount {

template <class Reply>
struct Foreseen {
  Reply reply;
  PendingChange pending;
  std::optional<Attributes> attributes = {};  // of the first inode, if it has lists
  std::optional<std::string> content = {};    // of a file, if memory has all of it
  uint32_t owner = 0;                         // whose room it takes
  bool precedes_all = false;                  // ChangeQueue::precede_all()
};

// The attributes after a change by their owner. The change then names its times, and the rights
// that it has seen. Nothing if the heads might refuse it.
std::optional<Attributes> foresee_attributes(const Requester& who, Attributes inode,
                                             ChangeInode& change, int64_t time_ms);

// Nothing here changes memory. Each function gives nothing if the change cannot be queued.
class Foresight {
 public:
  using Changed = std::optional<Foreseen<InodesChanged>>;

  // `is_open`: programs of this machine have the file open.
  Foresight(Inquiry& inquiry, const std::function<bool(Ino)>& is_open)
      : inquiry_(inquiry),
        memory_(inquiry.memory()),
        who_(inquiry.who()),
        is_open_(is_open),
        time_ms_(memory_.bus.wall_ms()) {}

  // These also turn the request into the one for the queue.
  Changed of(MakeInode& request);
  Changed of(AddName& request);
  Changed of(RemoveName& request);
  Changed of(MoveName& request);
  Changed of(ChangeInode& request);
  std::optional<Foreseen<CommitWritesReply>> of(CommitWrites& request);

 private:
  struct Place {
    CachedInode* directory = nullptr;
    CachedInode* inode = nullptr;  // null: the name is free
    HeldLease* lease = nullptr;
    std::string path;
    std::vector<Ino> way;
  };
  std::optional<Place> place_at(const At& at);
  bool may_take(const Place& place);
  bool may_end(const Place& place);
  bool is_allowed(uint32_t owner, PendingChange& pending);
  InodeInfo touched(const CachedInode& directory, int64_t more_links) const;
  InodeInfo without_name(const CachedInode& inode) const;
  Foreseen<InodesChanged> finish(std::vector<InodeInfo> inodes, const Place& place);
  void add_touched(PendingChange& pending, Ino ino) const;
  template <Message M>
  Changed confirm(Foreseen<InodesChanged> foreseen, M& request);

  Inquiry& inquiry_;
  Memory& memory_;
  const Requester& who_;
  const std::function<bool(Ino)>& is_open_;
  const int64_t time_ms_;
};

}  // namespace dfs::mount
