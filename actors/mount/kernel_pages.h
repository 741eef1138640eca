// What the kernel has of one open file: pages and a size. This class keeps both right.
#pragma once

#include <map>
#include <memory>

#include "actors/mount/common.h"
#include "actors/mount/former_ends.h"

namespace dfs::mount {

class MountedFile;

class KernelPages {
 public:
  KernelPages(MountCommon& common, MountedFile& file, Node node, const KnownInode& known);

  Node node() const { return node_; }
  void begin_generation();
  KeptPages kept() const;  // for the next open

  // The content has changed behind the kernel's back. It drops its pages, in the background.
  void drop(bool longer = false);
  bool drops() const { return drops_done_ < drops_wanted_; }
  // Waits until the kernel has no older bytes and no smaller size than drop() was told of.
  Task<void> settle(bool despite_stuck_read = true);
  // An answer with another size makes the kernel drop the pages too. Its caller would then wait for
  // the reads, and may hold the lock of the directory.
  bool drop_waits_for_reads() const { return drops() && !running_reads_->empty(); }
  // True if a program must not hear of the size before settle(). Its mapping would end earlier.
  bool lacks_size() const { return is_growing_ || (too_short_ && !has_cached_appends_); }
  // The part of a write of dirty pages that belongs into the file.
  Payload stored_part(uint64_t offset, const Payload& bytes);

  // Makes the kernel write the pages that are dirty in a mapping, from `offset` on. FUSE has no
  // notice for that alone, so the kernel drops the clean pages too.
  Task<void> collect_dirty(uint64_t offset = 0);

  // The kernel writes dirty pages, until the mount has taken them.
  class DirtyWrite {
   public:
    explicit DirtyWrite(KernelPages& pages) : pages_(pages) { ++pages_.dirty_writes_begun_; }
    ~DirtyWrite() { ++pages_.dirty_writes_ended_; }
    DirtyWrite(const DirtyWrite&) = delete;
    DirtyWrite& operator=(const DirtyWrite&) = delete;

   private:
    KernelPages& pages_;
  };

  using RunningReads = std::map<uint64_t, Instant>;  // by their numbers: since when
  bool has_stuck_read() const { return has_stuck_read_; }
  bool check_stuck_read(bool heads_answer);  // at each tick

  // A read of the kernel, until its answer.
  class Read {
   public:
    Read(KernelPages& pages, const FileRange& range);
    ~Read() { running_->erase(number_); }
    Read(const Read&) = delete;
    Read& operator=(const Read&) = delete;
    // The kernel takes the end of a short answer for the size, and then ignores the other answers
    // on their way. So an answer from behind the end must not overtake the one with the end.
    Task<void> follow_earlier_reads() const;

   private:
    Bus& bus_;
    std::shared_ptr<RunningReads> running_;
    uint64_t number_;
  };

  // For a successor: the kernel may have any page, and this size at least.
  void inherit(bool has_appends);
  uint64_t believed_size = 0;

  void note_truncation();
  // The kernel has put an append where it believes that the file ends, but the log chooses the
  // place. Readers must not find it there. `cached`: the bytes went through the kernel's pages.
  Task<void> hide_append(FileRange range, bool cached, bool has_readers);
  // For a write that bypasses the pages of `node`. Linux 6.1 leaves them as they are.
  Task<void> drop_bypassed(Node node, FileRange range);

  // False while the kernel may still have pages from before the first open.
  bool trusted = false;
  size_t mappable = 0;  // handles that are open for reading and writing
  FormerEnds former_ends;

 private:
  Task<void> tell_kernel(std::shared_ptr<MountedFile> file);
  Task<void> await_dirty_writes();

  MountCommon& common_;
  MountedFile& file_;
  Node node_;
  uint64_t drops_wanted_ = 0;
  uint64_t drops_done_ = 0;
  bool too_short_ = false;  // the kernel's size may be smaller than the file
  bool must_grow_ = false;
  bool is_growing_ = false;
  bool has_stuck_read_ = false;
  bool appended_ = false;
  bool has_cached_appends_ = false;
  uint64_t reads_ = 0;
  // The end of a mount may cancel a read after its file is gone.
  std::shared_ptr<RunningReads> running_reads_ = std::make_shared<RunningReads>();
  uint64_t read_until_ = 0;
  uint64_t dirty_writes_begun_ = 0;
  uint64_t dirty_writes_ended_ = 0;
  uint64_t dirty_writes_awaited_ = 0;
  Signal dropped_;
};

}  // namespace dfs::mount
