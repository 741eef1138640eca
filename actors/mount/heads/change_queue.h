// The changes that a write-back mount has made in its memory, on their way to the heads. They go in
// batches (messages/doors/batches.h), one at a time and in order. So the heads always have a
// prefix.
#pragma once

#include <deque>
#include <optional>
#include <unordered_map>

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
  bool is_of_inode() const {  // its attributes or content, and not a name
    return change.type == Type::ChangeInode || change.type == Type::CommitWrites;
  }
};

class ChangeQueue {
 public:
  using Number = uint64_t;  // of a change, from 1
  static constexpr size_t kChangesMax = 1024;
  static constexpr size_t kBytesMax = 4 << 20;
  static constexpr Duration kAgeMax = std::chrono::seconds(1);  // then calls wait

  ChangeQueue(Bus& bus, MountSession& session) : bus_(bus), session_(session) {}
  ~ChangeQueue() { bus_.cancel(timer_); }

  bool is_open() const { return stream_ != 0; }
  Task<bool> open();
  StreamId stream() const { return stream_; }
  void session_ended();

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
  void resume() { state_ = {}; }

  std::function<LeaseHolder()> holder;
  // `has_own_time`: the heads have stored the time that the change named.
  std::function<void(const PendingChange&, const ChangesCommitted&, bool has_own_time)> on_applied;
  std::function<void(const std::vector<Ino>& touched)> on_lost;

 private:
  struct Waiting : PendingChange {
    Instant since;
    size_t bytes = 0;
  };
  Number applied() const { return last_ - queued_.size(); }
  bool is_due() const;
  void send_if_due();
  CommitChanges next_batch();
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
  size_t sent_ = 0;  // the first so many are at the heads
  bool sending_ = false;
  StreamId stream_ = 0;
  uint64_t batches_ = 0;
  std::vector<InodeRange> numbers_;
  Ino last_made_ = 0;
  Instant opens_after_;
  Result<void> state_;
  Signal changed_;
  Bus::TimerId timer_ = 0;
  TaskScope scope_;  // last: its flow uses the above
};

}  // namespace dfs::mount
