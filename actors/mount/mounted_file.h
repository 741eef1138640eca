// A file that programs of this machine have open. All its handles share it.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "actors/mount/commit_queue.h"
#include "actors/mount/kernel_pages.h"
#include "actors/mount/replaced_content.h"

namespace dfs::mount {

// The handles that programs opened through one node of the kernel.
struct Generation {
  Node node = 0;
  size_t readers = 0;
  std::shared_ptr<ReplacedContent> replaced = {};  // once a later generation exists
  bool is_ended_for_watchers = false;
};

class MountedFile : public std::enable_shared_from_this<MountedFile> {
 public:
  MountedFile(MountCommon& common, Node node, const KnownInode& known);
  MountedFile(MountCommon& common, Inherited<FileNote> noted);

  Ino ino() const { return info_.ino; }
  const InodeInfo& committed() const { return info_; }
  InodeInfo attributes() const;  // with the writes that are not committed yet
  const std::shared_ptr<Generation>& generation() const { return generation_; }
  std::shared_ptr<Generation> generation_at(Node node) const;  // for the handles of a predecessor
  // What programs still read through an earlier node; null if there is none.
  std::shared_ptr<const Generation> earlier_at(Node node) const;
  std::vector<Node> take_earlier_nodes();  // each once

  // Takes what an answer says. If another machine has written, the caches are dropped.
  void learn(const InodeInfo& info, AsOf as_of);
  // Waits until no cache has older bytes than learn() was told of.
  Task<void> settle();

  // Shorter than asked for only at the end of the file.
  Task<Result<std::vector<Payload>>> read(FileRange range, bool in_order);
  // The first byte of data, or of a hole, from `offset` on.
  Task<Result<uint64_t>> seek(uint64_t offset, bool data);
  // Commits all that programs have written, also through mappings.
  Task<void> commit_all();
  // The same for a call about other files. It waits for no read or upload that is stuck.
  Task<void> commit_unless_stuck();
  void check_stuck(bool heads_answer, StuckWrites& all);  // at each tick

  // The caller has opened the file. Later requests of the same user show its permit.
  void opened_by(const Caller& as, bool reads);
  // Has the heads keep the file, which lost its last name.
  Task<Result<void>> keep();
  MountId kept_by() const { return kept_by_; }
  // A request about this file, repeated after keep() if the file has no name any more.
  template <Request R, class... More>
  Task<Result<typename R::Reply>> ask(R request, More... more) {
    Result<typename R::Reply> reply = DFS_AWAIT(common_.heads.ask(request, more...));
    if (reply || !is_stale(reply.error())) co_return reply;
    DFS_AWAIT_OK(keep());
    co_return DFS_AWAIT(common_.heads.ask(std::move(request), more...));
  }
  OpenPermit permit_of(const Caller& as) const;
  // The permit for a file that the queue has made comes after the open.
  Caller with_permit(Caller as) const;

  // For the queue. While a commit is under way, a new version may be this mount's or another's.
  bool is_committing() const { return committing_; }
  void begin_commit() { committing_ = true; }
  void end_commit(const CommitWrites& request, const Result<CommitWritesReply>& reply,
                  Instant asked);

  void note_kept(MountId mount);  // the heads keep it without a name

  // Brings the note for a successor up to date.
  void note();
  // The file is closed and has no work. It notes nothing more.
  Note retire();
  // The first answer that a successor gets about the file.
  void catch_up(const InodeInfo& info, AsOf as_of);

  // The heads have applied a queued change of the file. The permit may be empty.
  void note_applied(LogIndex index, uint32_t uid, const OpenPermit& permit);
  // The mount has lost its locks on the file, or its queued changes.
  void lose_handles();
  // The heads have refused queued changes. So they may have a lower version, or another of the same
  // number.
  void forget_queued_changes();

  Caller reader;  // the last one who opened it for reading
  size_t handles = 0;
  size_t writers = 0;
  // Grows with lose_handles(). Handles and writes from before then fail.
  uint64_t lock_losses = 0;
  bool has_locks = false;          // or programs wait for one
  bool has_other_writers = false;  // since the first open; so the kernel's size may be old
  Instant refreshed;
  KernelPages pages;
  SliceReader slices;
  CommitQueue commits;

 private:
  Task<Result<SliceList>> ask_slices(FileRange range);
  void begin_generation();
  Task<void> collect_dirty(std::shared_ptr<bool> done, std::shared_ptr<MountedFile> file);

  MountCommon& common_;
  InodeInfo info_;
  LogIndex index_;     // of info_
  uint64_t replaced_;  // the highest InodeInfo::replaced that any answer told
  std::shared_ptr<Generation> generation_;
  std::vector<std::weak_ptr<Generation>> earlier_;
  std::map<uint32_t, OpenPermit> permits_;  // by user
  bool committing_ = false;
  bool is_stuck_ = false;
  uint64_t commits_ended_ = 0;
  std::optional<KnownInode> heard_;  // during the commit
  MountId kept_by_ = 0;
  std::vector<std::shared_ptr<Generation>> inherited_;  // until catch_up()
  Note note_;
  bool is_retired_ = false;
  Signal changed_;
};

}  // namespace dfs::mount
