// The changes that a write-back mount has made in its memory, on their way to the heads. They go in
// batches (messages/doors/batches.h), one at a time and in order. So the heads have a prefix, but
// for the changes that they have refused, and those that depend on them.
#pragma once

#include <deque>
#include <unordered_map>

#include "actors/client/transfers/pack_sender.h"
#include "actors/mount/heads/mount_session.h"
#include "actors/mount/heads/pending_change.h"

namespace dfs::mount {

class ChangeQueue {
 public:
  using Number = uint64_t;  // of a change; it rises along the queue
  static constexpr size_t kChangesMax = 1024;
  static constexpr size_t kBytesMax = 8 << 20;
  static constexpr Duration kAgeMax = std::chrono::seconds(1);  // then calls wait

  ChangeQueue(Bus& bus, MountSession& session) : bus_(bus), session_(session) {}
  ~ChangeQueue() { bus_.cancel(timer_); }

  bool is_open() const { return stream_ != 0; }
  Task<bool> open();
  StreamId stream() const { return stream_; }
  void session_ended();
  // False while the heads take no batch, and for a while after drain().
  bool takes_changes() const { return stall_.ok() && bus_.now() >= drains_until_; }
  void drain();

  // Writes of up to kPackedFileBytesMax may join the queue. Else the limit is kSmallWriteBytesMax.
  bool makes_packs(const std::string& pool) const {
    return has_packs_ && !packs_.failures().contains(pool);
  }
  bool may_make_packs() const { return has_packs_; }
  void note_upload(const std::string& pool) { packs_.note_success(pool); }  // it has worked

  bool has_room(const Growth& more, const Allowance& allowance) const;
  Task<Result<void>> make_room() { return reach(first()); }
  Ino next_inode() const;  // for the next change that makes one
  void push(PendingChange change);
  // Adds attributes to the last change, if that still waits and commits this file for this caller.
  bool join(const ChangeInode& change, const PendingChange& alone);

  bool empty() const { return queued_.empty(); }
  size_t size() const { return queued_.size(); }
  uint64_t timed_batches() const { return timed_batches_; }  // they have left because of their age
  Number last() const { return last_; }
  bool touches(Ino ino) const { return touched_.contains(ino); }
  // Whether a queued change has given the inode its times.
  bool has_set_times_of(const InodeInfo& inode) const;
  // What must be applied before the heads can answer about the inode.
  Number needed_for(Ino ino) const;
  // Each answer depends on the changes so far: they changed rights, or memory has forgotten them.
  void precede_all() { before_all_ = last_; }
  // Waits until these changes are applied or refused. It sends them at once. It fails if only a
  // person can help: the ticket has ended, or the heads are full. The changes then stay queued.
  Task<Result<void>> reach(Number number);
  Task<void> await(Number number);  // the same, however long it takes

  // Why changes wait, or avoid the storage nodes.
  std::vector<std::string> troubles() const;
  // The mount ends. All changes count as refused.
  void give_up(const Error& why);

  // Takes the queue of a predecessor. Its first batch is the one that may be at the heads.
  void inherit();
  Task<void> send_inherited() { return await(last_); }

  std::function<LeaseHolder()> holder;
  // `has_own_time`: the heads have stored the time that the change named.
  std::function<void(const PendingChange&, const ChangesCommitted&, bool has_own_time)> on_applied;
  std::function<void(const ChangesCommitted&)> on_batch;  // before new changes may come
  std::function<void(const std::vector<PendingChange>&, const Error& why)> on_refused;

 private:
  // With the margins, a batch stays within the limits of the heads, also when they wrap its bytes.
  static constexpr size_t kBatchBytesMax = kBodyBytesMax / 4 * 3;
  static constexpr size_t kBatchPathBytesMax = kBatchEventBytesMax / 4 * 3;

  struct Waiting : PendingChange {
    Number number = 0;
    Instant since;
    size_t bytes = 0;
    Note note = {};
  };
  // The first so many changes, and those of them whose bytes go into its pack.
  struct Batch {
    size_t changes = 0;
    std::vector<size_t> packed = {};
  };

  Number first() const { return empty() ? last_ + 1 : queued_.front().number; }
  void add(Waiting change);
  void count(const Waiting& change, bool arrives);
  bool is_due() const;
  void send_if_due();
  Task<void> send();
  void confirm(const ChangesCommitted& reply, Number last);
  // `culprit`: the place of the change that the heads have named.
  void take_refusal(const Batch& batch, std::optional<size_t> culprit, const Error& error);
  void refuse(size_t culprit, const Error& why);
  void refuse_all(const Error& why);

  // These are in change_queue_batches.cc.
  bool may_pack(const Waiting& change) const;
  Batch next_batch(bool with_pack, size_t changes_max) const;
  CommitChanges request_for(const Batch& batch, const WrittenPack* pack) const;
  std::optional<size_t> culprit_in(const Batch& batch, const Error& error) const;
  PackOrder order_for(const Batch& batch) const;
  Task<void> send_batch();
  Task<std::optional<ChangesCommitted>> send_with_pack(Batch batch);
  Task<Result<void>> commit_pack(CommitChanges request, std::optional<ChangesCommitted>& reply,
                                 bool& was_sent);
  Task<Result<ChangesCommitted>> commit(CommitChanges request);
  Task<void> stall(Error why);

  // These two and inherit() are in queue_notes.cc.
  void note(Waiting& each);
  void note_stream();

  Bus& bus_;
  MountSession& session_;
  std::deque<Waiting> queued_;
  std::unordered_map<Ino, Number> touched_;  // by their last change
  size_t bytes_ = 0;
  Growth growth_;
  Number last_ = 0;
  Number wanted_ = 0;
  Number before_all_ = 0;
  Number sent_ = 0;                          // the changes up to this one may be at the heads
  size_t batch_changes_ = kBatchChangesMax;  // fewer while it looks for a refused change
  Note stream_note_;
  bool sending_ = false;
  StreamId stream_ = 0;
  uint64_t batches_ = 0;
  uint64_t timed_batches_ = 0;
  std::vector<InodeRange> numbers_;
  Ino last_made_ = 0;
  Instant opens_after_;
  Instant drains_until_;
  bool has_packs_ = false;  // the cluster has
  PackSender packs_{kPacksOfMounts};
  Result<void> stall_;
  uint64_t stalls_ = 0;
  Signal changed_;
  Bus::TimerId timer_ = 0;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs::mount
