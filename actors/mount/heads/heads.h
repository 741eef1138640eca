// The heads, as the rest of a mount sees them. Under a lease, memory answers a question. Under a
// write lease, it answers a change too, and queues it. All other requests go to the cluster, in the
// right order. The caller cannot tell the difference.
#pragma once

#include "actors/mount/heads/foresight.h"
#include "actors/mount/heads/lease_wishes.h"
#include "actors/mount/heads/loader.h"
#include "actors/mount/heads/once_only.h"
#include "actors/mount/heads/rescuer.h"

namespace dfs::mount {

class Heads {
 public:
  Heads(Bus& bus, MountSession& session);

  // Questions (heads.cc).
  Task<Result<StatReply>> ask(LookUp request);
  Task<Result<ListReply>> ask(ReadDirectory request);
  Task<Result<XattrList>> ask(ReadXattrs request);
  Task<Result<SliceList>> ask(ReadSlices request);
  // It waits for neither the queue nor other requests.
  Task<Result<StatReply>> ask_briefly(LookUp request, Duration deadline);
  // These come after all queued changes.
  Task<Result<FileLockReply>> ask(TestFileLock request);
  Task<Result<MountChanged>> ask(KeepFile request);
  Task<Result<FileLockReply>> ask_until_answered(SetFileLock request);
  Task<Result<RenewMountReply>> renew(RenewMount request, Duration deadline, bool is_idle);

  // Changes (heads_changes.cc). One that has applied for its cause only gives its reply again.
  Task<Result<InodesChanged>> ask(MakeInode request, Cause cause = 0);
  Task<Result<InodesChanged>> ask(AddName request, Cause cause = 0);
  Task<Result<InodesChanged>> ask(RemoveName request, Cause cause = 0);
  Task<Result<InodesChanged>> ask(MoveName request, Cause cause = 0);
  Task<Result<InodesChanged>> ask(ChangeInode request, Cause cause = 0);
  Task<Result<InodesChanged>> ask(ChangeXattr request, Cause cause = 0);
  // As MountSession::ask().
  Task<Result<CommitWritesReply>> commit(CommitWrites request, Duration deadline, uint64_t number,
                                         bool may_queue, Cause cause = 0);
  // Waits until all earlier changes are durable, or are in `losses`. It fails as reach() does.
  Task<Result<void>> barrier();
  // For a change that the caller holds back: the attributes that `file` will have. Nothing unless a
  // read lease protects the file. Under a write lease, the queue holds it back instead.
  std::optional<InodeInfo> foresee(ChangeInode& change, const InodeInfo& file);
  // The file is empty, and has the times of a moment ago. So a truncation would change nothing.
  bool is_just_made(Ino ino, const Caller& as);

  // Null unless a lease covers the inode, and no own change of it is under way.
  CachedInode* covered(Ino ino) { return Inquiry(memory).inode(ino); }
  bool may_list(Ino directory, const Caller& as) {
    return Inquiry(memory, as, LeaseKind::read).directory(directory, kMayRead) != nullptr;
  }
  LogIndex last_change() const { return last_change_; }  // of this mount
  void tick();

  TreeCache tree;
  ChangeQueue queue;
  HeldLeases leases;
  Memory memory;
  OnceOnly once;
  Losses losses;
  Rescuer rescuer;
  std::function<bool(Ino)> is_open;
  // Gives a writer the permit of its open file. That of a queued file comes only with its batch.
  std::function<void(Ino, Caller&)> add_permit;
  // The heads have a queued change of the inode now. The permit may be empty.
  std::function<void(Ino, LogIndex, uint32_t uid, const OpenPermit&)> on_applied;
  // A lost change has touched the inode. `spoils`: the cluster lacks its content or attributes.
  std::function<void(Ino, bool spoils)> on_lost;

 private:
  template <Request R>
  Task<Result<typename R::Reply>> answer(R request, Ino subject, bool is_directory);
  template <Request R>
  Task<void> repeat(R request);
  template <Request R>
  Task<std::optional<Result<typename R::Reply>>> recall(const R& request);

  template <Request R>
  Task<Result<typename R::Reply>> change(R request, Cause cause, Duration deadline = {},
                                         uint64_t number = 0, bool may_queue = true);
  template <Request R>
  Task<std::optional<typename R::Reply>> try_to_queue(const R& request, Cause cause);
  template <Request R>
  void enqueue(const R& request, Foreseen<typename R::Reply>& foreseen, HeldLease& lease,
               Cause cause);
  template <Request R>
  Task<Result<typename R::Reply>> send(R request, Cause cause, Duration deadline, uint64_t number,
                                       uint64_t losses_seen);
  template <Request R>
  Task<Result<void>> check_after_losses(const R& request, uint64_t losses_seen);
  void note_upload(const CommitWrites& request);
  void note_refused(const std::vector<PendingChange>& lost, const Error& why);
  void note_applied(const PendingChange& change, const ChangesCommitted& reply, bool has_own_time);

  std::optional<InodesChanged> find_needless(ChangeInode request);

  LogIndex last_change_ = 0;
  Turns turns_;
  Loader loader_;
  LeaseWishes wishes_;  // last: its flows use the above
};

}  // namespace dfs::mount
