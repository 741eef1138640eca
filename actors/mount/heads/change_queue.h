// The changes that a write-back mount has made in its memory, on their way to the heads. They go in
// batches (messages/doors/batches.h), one at a time and in order. So the heads always have a
// prefix.
#pragma once

#include <deque>
#include <optional>
#include <unordered_map>

#include "actors/client/pack_store.h"
#include "actors/mount/heads/mount_session.h"

namespace dfs::mount {

struct PendingChange {
  QueuedChange change;
  std::optional<CommitWrites> writes = {};  // not encoded yet, because attributes may join it
  std::vector<Ino> touched = {};            // the answers about these inodes depend on it
  std::string path = {};                    // for the log, if the change is lost
  size_t event_bytes = 0;
  uint32_t uid = 0;         // for a permit: as the Caller names it
  uint32_t acting_uid = 0;  // and as the heads see it
  bool ends_victim = false;
  // Of writes whose bytes may go into a pack: a directory of their pool that the heads know.
  Ino pool_directory = 0;
  uint64_t file_offset = 0;  // as in FileHint
  uint32_t mode = 0;
  bool is_of_inode() const {  // its attributes or content, and not a name
    return change.type == Type::ChangeInode || change.type == Type::CommitWrites;
  }
};

class ChangeQueue {
 public:
  using Number = uint64_t;  // of a change, from 1
  static constexpr size_t kChangesMax = 1024;
  static constexpr size_t kBytesMax = 8 << 20;
  static constexpr Duration kAgeMax = std::chrono::seconds(1);  // then calls wait

  ChangeQueue(Bus& bus, MountSession& session) : bus_(bus), session_(session) {}
  ~ChangeQueue() { bus_.cancel(timer_); }

  bool is_open() const { return stream_ != 0; }
  Task<bool> open();
  StreamId stream() const { return stream_; }
  void session_ended();
  // Writes of up to kPackedFileBytesMax may join the queue. Else the limit is kSmallWriteBytesMax.
  bool makes_packs() const { return has_packs_ && bus_.now() >= packs_after_; }

  bool has_room() const;
  Task<void> make_room();
  Ino next_inode() const;  // for the next change that makes one
  void push(PendingChange change);
  // Adds attributes to the last change, if that still waits and commits this file for this caller.
  bool join(const ChangeInode& change, int64_t time_ms, size_t event_bytes);

  bool empty() const { return queued_.empty(); }
  size_t size() const { return queued_.size(); }
  Number last() const { return last_; }
  bool touches(Ino ino) const { return touched_.contains(ino); }
  // What must be applied before the heads can answer about the inode.
  Number needed_for(Ino ino) const;
  // Each answer depends on the changes so far: they changed rights, or memory has forgotten them.
  void precede_all() { before_all_ = last_; }
  // Waits until these changes are applied or lost. It sends them at once.
  Task<void> reach(Number number);

  // After a refusal, the mount takes no change until resume().
  const Result<void>& state() const { return state_; }
  void resume() {
    state_ = {};
    note_stream();
  }

  // Takes the queue of a predecessor. Its first batch is the one that may be at the heads.
  void inherit();
  Task<void> send_inherited() { return reach(last_); }

  std::function<LeaseHolder()> holder;
  // `has_own_time`: the heads have stored the time that the change named.
  std::function<void(const PendingChange&, const ChangesCommitted&, bool has_own_time)> on_applied;
  std::function<void(const std::vector<Ino>& touched)> on_lost;

 private:
  // With the margins, a batch stays within the limits of the heads, also when they wrap its bytes.
  static constexpr size_t kBatchBytesMax = kBodyBytesMax / 4 * 3;
  static constexpr size_t kBatchPathBytesMax = kBatchEventBytesMax / 4 * 3;

  struct Waiting : PendingChange {
    Instant since;
    size_t bytes = 0;
    uint64_t place = 0;
    Note note = {};
  };
  void note(Waiting& each);  // these two and inherit() are in heads/queue_notes.cc
  void note_stream();
  Number applied() const { return last_ - queued_.size(); }
  bool is_due() const;
  void send_if_due();
  // The first so many changes, and those of them whose bytes go into its pack.
  struct Batch {
    size_t changes = 0;
    bool with_pack = false;  // small writes may join the pack too
    std::vector<size_t> packed = {};
    bool needs_pack = false;  // some bytes cannot travel in the commit
  };
  Batch next_batch(bool with_pack, size_t changes_max = kBatchChangesMax) const;
  void begin_sending(const Batch& batch);
  CommitChanges request_for(const Batch& batch, const WrittenPack* pack) const;
  Task<Result<ChangesCommitted>> send_batch();
  PackOrder order_for(const Batch& batch) const;
  Task<Result<void>> commit_with_pack(const Batch& batch, WrittenPack pack,
                                      std::optional<Result<ChangesCommitted>>& reply);
  Task<void> send();
  Task<Result<ChangesCommitted>> commit(CommitChanges batch);
  void confirm(const ChangesCommitted& reply);
  void lose_all(const Error& error);

  Bus& bus_;
  MountSession& session_;
  std::deque<Waiting> queued_;
  std::unordered_map<Ino, Number> touched_;  // by their last change
  size_t bytes_ = 0;
  Number last_ = 0;
  Number wanted_ = 0;
  Number before_all_ = 0;
  size_t sent_ = 0;       // the first so many are at the heads
  uint64_t sent_as_ = 0;  // the number of that request
  bool sent_with_pack_ = false;
  Note stream_note_;
  bool sending_ = false;
  StreamId stream_ = 0;
  uint64_t batches_ = 0;
  std::vector<InodeRange> numbers_;
  Ino last_made_ = 0;
  Instant opens_after_;
  bool has_packs_ = false;  // the cluster has
  Instant packs_after_;     // the upload of a pack has failed
  Result<void> state_;
  Signal changed_;
  Bus::TimerId timer_ = 0;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs::mount
