// Asks the heads what memory cannot answer, and keeps what a lease covers.
#pragma once

#include <deque>
#include <set>

#include "actors/mount/heads/inquiry.h"
#include "actors/mount/heads/turns.h"

namespace dfs::mount {

class Loader {
 public:
  Loader(Memory& memory, Turns& turns) : memory_(memory), tree_(memory.tree), turns_(turns) {}

  // False if that did not help.
  Task<bool> load(Lack lack, Caller as);

  // Sends the request after the queued changes that concern `subject`. 0 stands for none of them,
  // and kEverything for all.
  static constexpr Ino kEverything = UINT64_MAX;
  template <Request R>
  Task<Result<typename R::Reply>> ask(R request, Ino subject, uint64_t number = 0) {
    DFS_AWAIT(turns_.wait_to_ask());
    const Turns::Turn turn = turns_.asking();
    ChangeQueue& queue = memory_.queue;
    DFS_AWAIT_OK(queue.reach(subject == kEverything ? queue.last() : queue.needed_for(subject)));
    request.as.holder = memory_.leases.holder();
    const TreeCache::Watch watch(tree_);
    Result<typename R::Reply> reply = DFS_AWAIT(memory_.session.ask(request, {}, number));
    if constexpr (requires { this->keep(request, *reply, watch); }) {
      if (reply) keep(request, *reply, watch);
    }
    co_return reply;
  }

 private:
  using Watch = TreeCache::Watch;
  Task<bool> load_now(Lack lack, Caller as);
  Task<bool> load_page(Ino directory, Caller as);
  Task<bool> load_small_files(Ino first, Caller as);
  Task<bool> load_room(Lack lack, Caller as);

  // Null unless an answer of that index tells the present state of the inode.
  CachedInode* current(Ino ino, LogIndex index, const Watch& watch) const;
  uint32_t uid_of(const Caller& as) const;
  void keep(const LookUp& request, const StatReply& reply, const Watch& watch);
  void keep(const ReadDirectory& request, const ListReply& reply, const Watch& watch);
  void keep(const ReadXattrs& request, const XattrList& reply, const Watch& watch);
  void keep(const ReadSlices& request, const SliceList& reply, const Watch& watch);
  void keep(const ReadSmallFiles& request, SmallFileList& reply, const Watch& watch);
  void keep_top(const LookUp& request, const StatReply& reply, const Watch& watch);

  Memory& memory_;
  TreeCache& tree_;
  Turns& turns_;
  std::set<Lack> loading_;
  std::deque<std::pair<Ino, size_t>> ahead_;  // files that were read ahead, and their bytes
  size_t bytes_ahead_ = 0;
};

}  // namespace dfs::mount
