#include "actors/mount/kernel_pages.h"

#include "actors/mount/mounted_file.h"

namespace dfs::mount {

namespace {

// A writer keeps its last page locked if the kernel had not read that page. No reader finds the
// append there, but a drop waits for the writer.
constexpr Duration kLockedPageWait = std::chrono::milliseconds(500);
constexpr Duration kReadPause = std::chrono::milliseconds(1);
constexpr Duration kDirtyWritesPause = std::chrono::milliseconds(1);

}  // namespace

KernelPages::KernelPages(MountCommon& common, MountedFile& file, Node node, const KnownInode& known)
    : common_(common), file_(file), node_(node) {
  const bool same_node = node == (known.kept.node != 0 ? known.kept.node : known.info.ino);
  const KeptPages kept = same_node ? known.kept : KeptPages();
  trusted = kept.version == known.info.version;
  too_short_ = kept.size.value_or(0) < known.info.size;
  if (trusted) read_until_ = kept.read_until;
}

void KernelPages::begin_generation() {
  node_ = next_generation(node_);
  note_truncation();
}

void KernelPages::note_truncation() {
  read_until_ = 0;
  former_ends.clear();
}

void KernelPages::inherit(bool has_appends) {
  too_short_ = file_.attributes().size > believed_size;
  read_until_ = UINT64_MAX;
  appended_ = has_cached_appends_ = has_appends;
}

KeptPages KernelPages::kept() const {
  const InodeInfo& info = file_.committed();
  return {node_, trusted ? info.version : 0, read_until_, too_short_ ? 0 : info.size};
}

void KernelPages::drop(bool longer) {
  too_short_ = too_short_ || longer;
  if (drops_wanted_++ == drops_done_) {
    common_.background.spawn(tell_kernel(file_.shared_from_this()));
  }
}

// The size is taken first: each page that the kernel reads after the drop reaches up to it.
// A larger size could show an append of this machine before hide_append(). So a file with such
// appends grows only for settle().
Task<void> KernelPages::tell_kernel(std::shared_ptr<MountedFile>) {
  for (bool more = true; more;) {
    const uint64_t wanted = drops_wanted_;
    const uint64_t reads = reads_;
    const uint64_t size = file_.attributes().size;
    is_growing_ = (std::exchange(must_grow_, false) || !appended_) && too_short_;
    if (is_growing_) too_short_ = false;
    DFS_AWAIT(common_.kernel.drop_pages(node_, {}));
    if (reads == reads_) read_until_ = 0;
    if (is_growing_) {
      // read(2) asks for the size again, but sendfile(2), splice(2) and mappings trust the old one.
      const uint64_t end = std::min(size, file_.attributes().size);
      if (end > 0) DFS_AWAIT(common_.kernel.grow(node_, end));
      // A mapping may have got the last page back meanwhile; see stored_part().
      if (mappable > 0 && reads != reads_) DFS_AWAIT(common_.kernel.drop_pages(node_, {}));
      is_growing_ = false;
    }
    if (!too_short_) former_ends.clear();
    drops_done_ = wanted;
    more = drops();
    dropped_.notify();
  }
}

// A mapping makes no file longer. The kernel may not know that another machine has cut it.
// Newer kernels fill a page with zeros behind their size whenever they write it.
Payload KernelPages::stored_part(uint64_t offset, const Payload& bytes) {
  const uint64_t size = file_.attributes().size;
  const uint64_t inside = size - std::min(size, offset);
  const uint64_t stored = former_ends.stored_length(offset, bytes.view());
  if ((too_short_ || is_growing_) && bytes.size() < inside) former_ends.add(offset + bytes.size());
  return bytes.slice(0, std::min(inside, stored));
}

Task<void> KernelPages::settle(bool despite_stuck_read) {
  if (too_short_) {
    must_grow_ = true;
    drop();
  }
  const uint64_t wanted = drops_wanted_;
  while (drops_done_ < wanted && (despite_stuck_read || !has_stuck_read_)) {
    DFS_AWAIT(dropped_.wait());
  }
}

Task<void> KernelPages::collect_dirty(uint64_t offset) {
  if (mappable == 0) co_return;
  const uint64_t reads = reads_;
  DFS_AWAIT(common_.wait_at_most(common_.settings.patience,
                                 common_.kernel.drop_pages(node_, {offset, 0})));
  if (reads == reads_) read_until_ = std::min(read_until_, page_of(offset));
  DFS_AWAIT(await_dirty_writes());
}

// Linux 6.1 calls a page clean as soon as it has a copy to write, as after munmap(2). So a drop
// does not wait for these writes. The kernel sends them without a pause, but only so many at once.
Task<void> KernelPages::await_dirty_writes() {
  const Instant end = common_.bus.now() + common_.settings.patience;
  for (uint64_t ended = dirty_writes_awaited_;
       ended != dirty_writes_begun_ && common_.bus.now() < end;) {
    ended = dirty_writes_ended_;
    DFS_AWAIT(sleep(common_.bus, kDirtyWritesPause));
  }
  dirty_writes_awaited_ = dirty_writes_ended_;
}

bool KernelPages::check_stuck_read(bool heads_answer) {
  has_stuck_read_ = heads_answer && !running_reads_->empty() &&
                    common_.bus.now() - running_reads_->begin()->second >= kStuckAfter;
  if (has_stuck_read_) dropped_.notify();
  return has_stuck_read_;
}

KernelPages::Read::Read(KernelPages& pages, const FileRange& range)
    : bus_(pages.common_.bus), running_(pages.running_reads_), number_(++pages.reads_) {
  running_->emplace(number_, bus_.now());
  pages.former_ends.forget(range);
  pages.read_until_ = std::max(pages.read_until_, range.end());
}

Task<void> KernelPages::Read::follow_earlier_reads() const {
  while (running_->begin()->first < number_) DFS_AWAIT(sleep(bus_, kReadPause));
}

Task<void> KernelPages::hide_append(FileRange range, bool cached, bool has_readers) {
  appended_ = true;
  has_cached_appends_ = has_cached_appends_ || cached;
  // A page that the append has bypassed would give zeros to a later reader.
  if (!has_readers && cached) co_return;
  const uint64_t first = page_of(range.offset);
  // The kernel ends a request at a page that it has neither read nor filled.
  const bool filled = cached && (range.end() > first + kPageBytes || range.length == kPageBytes);
  if (!filled && read_until_ <= first) co_return;
  read_until_ = std::min(read_until_, first);
  const FileRange pages{first, cached ? std::max(kPageBytes, page_of(range.end()) - first) : 0};
  const Duration limit = cached ? kLockedPageWait : common_.settings.patience;
  DFS_AWAIT(common_.wait_at_most(limit, common_.kernel.drop_appended(node_, pages)));
}

Task<void> KernelPages::drop_bypassed(Node node, FileRange range) {
  return common_.wait_at_most(common_.settings.patience, common_.kernel.drop_appended(node, range));
}

}  // namespace dfs::mount
