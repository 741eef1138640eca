// The changes of one file on their way to the heads. Writes collect in the last one. Several upload
// at once, and all commit in their order. They go on when the program that made them stops waiting.
// When the heads refuse a write, all changes behind it fail too. So the file has no gap.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <set>

#include "actors/mount/common.h"

namespace dfs::mount {

class MountedFile;

struct WriteCall {
  uint64_t offset = 0;  // of an append: where the kernel believes that the file ends
  Payload bytes;
  bool append = false;
  bool cached = true;  // the bytes went through the kernel's pages
  uint32_t pid = 0;
  uint64_t replaced = UINT64_MAX;  // CommitWrites::source_replaced
  bool of_mapping = false;         // the kernel writes dirty pages
  Cause cause = 0;
};

class CommitQueue {
 public:
  CommitQueue(MountCommon& common, MountedFile& file) : common_(common), file_(file) {}

  // Takes the bytes. It waits only for memory.
  Task<Result<void>> write(Caller as, WriteCall call);
  // Commits an edit without bytes, after all earlier changes.
  Task<Result<CommitWritesReply>> edit(CommitWrites request, Cause cause);
  // Waits until all earlier writes are durable, or lost. `finish` ends the version in history.
  Task<void> flush(bool finish = false);
  void start_commit();
  // Commits old writes, and defragments the file when it is idle.
  void tick();

  // Attributes of a new file wait a moment for its commit, so that both need one log entry.
  std::optional<Caller> creator;  // while the handle that made the file is open
  bool may_hold_back(const Caller& as) const;
  void hold_back(ChangeInode change, const InodeInfo& after);
  bool holds_attributes() const;
  // Why the heads have refused such attributes, unless a program has heard of it already.
  Result<void> take_refused_attributes() { return std::exchange(refused_attributes_, {}); }

  // The next commit continues this unfinished version; 0: none.
  void amend(uint64_t version) { amends_ = version; }
  bool empty() const { return changes_.empty(); }
  bool has_work() const { return !empty() || !fragmented_.empty(); }
  bool is_writing() const { return memory_ > 0 || holds_attributes(); }
  // Why an upload waits for storage nodes.
  const Result<void>& stall() const { return stall_; }
  // Finds out whether the first change is stuck, and then adds what the queue holds to `all`.
  bool check_stuck(bool heads_answer, StuckWrites& all);
  // Like flush(), but it ends at a stall, or when the queue is stuck.
  Task<void> flush_unless_stalled();
  // The mount ends without the cluster.
  Task<void> rescue_all();
  bool appends() const { return has(Edit::append); }
  void add_to(InodeInfo& info) const;
  RangeMap<Payload> written(const FileRange& range) const;

  // The session has ended, and the kernel may still have dirty pages from it. Without a writer:
  // there are none.
  ChangeOrigin of_dirty_pages;
  // When the first of the present writers opened the file. Each dirty page is newer than that.
  ChangeOrigin of_first_writer;

  // How often writes were lost that had been accepted, and why the last time.
  uint64_t failures() const { return failures_; }
  const Error& failure() const { return failure_; }
  // The failure, unless a program has heard of it already.
  Result<void> take_unreported();

  // For a successor, in this order (commit_notes.cc).
  void note_failures(FileNote& noted) const;
  void inherit(const FileNote& noted);
  void inherit(Inherited<CommitNote> commit, std::vector<Inherited<WriteNote>> writes);
  void drop_applied();
  void start_inherited();

 private:
  struct Queued {
    CommitWrites request;
    RangeMap<Payload> bytes;  // those of an append begin at 0
    uint64_t memory = 0;
    size_t runs = 0;  // no fewer than the ranges that it will have
    uint64_t last_end = 0;
    bool collecting = false;
    bool finishes = false;
    bool uploading = false;
    bool retired = false;  // the file has it
    bool is_rescued = false;
    Instant begun;
    Instant unfinished_call;  // until then the rest of a write(2) may follow
    uint64_t lock_losses = 0;
    uint64_t failures = 0;                // of the queue, when the change began
    std::optional<InodeInfo> attributes;  // after `request.then`
    bool has_time = false;                // one of those sets the modification time
    std::optional<Result<CommitWritesReply>> outcome;
    Cause cause = 0;
    bool has_caller = false;  // the call of an edit waits for it, and its answer ends the cause
    Note note;
    std::vector<Note> write_notes;
  };
  using Pointer = std::shared_ptr<Queued>;
  struct Calling {
    explicit Calling(Queued& its_change) : change(its_change) { change.has_caller = true; }
    ~Calling() { change.has_caller = false; }
    Queued& change;
  };

  bool is_behind_loss(const Queued& change) const;
  bool counts(const Queued& change) const;
  Pointer push(CommitWrites request);
  void add_write(Queued& change, uint64_t offset, Payload bytes, int64_t ms);
  void remove_first();
  void note(Queued& change);
  bool has(Edit edit) const;
  bool has_room() const;
  bool is_collecting() const { return !empty() && changes_.back()->collecting; }
  void rewrite(uint64_t chunk);
  Task<void> run(Pointer change, std::shared_ptr<MountedFile> file);
  Task<Result<CommitWritesReply>> commit(Pointer change);
  Task<Result<void>> read_chunk(Queued& change);
  Task<Result<CommitWritesReply>> upload(Pointer change);
  Task<Result<CommitWritesReply>> send(Pointer change, CommitWrites request);
  Task<void> await_turn(Pointer change);
  // These three are in lost_writes.cc.
  Task<void> rescue(Pointer change, Error why);
  LocalCopy copy_of_all() const;
  void report_loss(const Queued& change, const Error& error);

  MountCommon& common_;
  MountedFile& file_;
  std::deque<Pointer> changes_;
  uint64_t memory_ = 0;
  uint64_t amends_ = 0;
  Caller writer_;
  Instant last_write_;
  std::set<uint64_t> fragmented_;  // chunks
  std::set<uint64_t> rewriting_;
  Instant rewrites_from_ = {};
  uint64_t failures_ = 0;
  uint64_t failures_reported_ = 0;
  Error failure_;
  Result<void> refused_attributes_;
  Result<void> stall_;
  Instant progressed_ = common_.bus.now();
  bool is_stuck_ = false;
  Signal changed_;
};

}  // namespace dfs::mount
