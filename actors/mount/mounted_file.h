// A file that programs of this machine have open. All its handles share it.
#pragma once

#include <memory>
#include <optional>

#include "actors/mount/commit_queue.h"

namespace dfs::mount {

class MountedFile : public std::enable_shared_from_this<MountedFile> {
 public:
  MountedFile(MountCommon& common, const KnownInode& known);

  Ino ino() const { return info_.ino; }
  const InodeInfo& committed() const { return info_; }
  InodeInfo attributes() const;  // with the writes that are not committed yet

  // Takes what an answer says. If another machine has written, the caches are dropped.
  void learn(const InodeInfo& info, AsOf as_of);
  // Waits until no cache has older bytes than learn() was told of.
  Task<void> settle();

  // Shorter than asked for only at the end of the file.
  Task<Result<std::vector<Payload>>> read(FileRange range, bool in_order);
  // The first byte of data, or of a hole, from `offset` on.
  Task<Result<uint64_t>> seek(uint64_t offset, bool data);

  // Has the heads keep the file, which lost its last name.
  Task<Result<void>> keep();
  MountId kept_by() const { return kept_by_; }
  // A request about this file, repeated after keep() if the file has no name any more.
  template <Request R>
  Task<Result<typename R::Reply>> ask(R request) {
    Result<typename R::Reply> reply = DFS_AWAIT(common_.session.ask(request));
    if (reply || !is_stale(reply.error())) co_return reply;
    DFS_AWAIT_OK(keep());
    co_return DFS_AWAIT(common_.session.ask(std::move(request)));
  }

  // For the queue. While a commit is under way, a new version may be this mount's or another's.
  void begin_commit() { committing_ = true; }
  void end_commit(const CommitWrites& request, const Result<CommitWritesReply>& reply,
                  Instant asked);
  void drop_pages();
  bool drops_pages() const { return drops_done_ < drops_wanted_; }

  Caller reader;  // the last one who opened it for reading
  size_t handles = 0;
  size_t writers = 0;
  // False while the kernel may still have pages from before the first open.
  bool pages_trusted = false;
  // Grows when the mount loses its locks on the file. Handles and writes from before then fail.
  uint64_t lock_losses = 0;
  SliceReader slices;
  CommitQueue commits;

 private:
  Task<Result<SliceList>> ask_slices(FileRange range);
  Task<void> tell_kernel(std::shared_ptr<MountedFile> self);

  MountCommon& common_;
  InodeInfo info_;
  LogIndex index_;  // of info_
  bool committing_ = false;
  uint64_t commits_ended_ = 0;
  std::optional<KnownInode> heard_;  // during the commit
  uint64_t drops_wanted_ = 0;
  uint64_t drops_done_ = 0;
  MountId kept_by_ = 0;
  Signal changed_;
};

}  // namespace dfs::mount
