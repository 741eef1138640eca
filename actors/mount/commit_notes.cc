// The notes of a CommitQueue.
#include "actors/mount/mounted_file.h"

namespace dfs::mount {

// Call it before the commit gets its bytes and ranges, and again when it gets attributes.
void CommitQueue::note(Queued& change) {
  Notebook& notebook = common_.session.notebook;
  if (!notebook.is_open()) return;
  if (change.cause == 0) change.cause = kCauseOfCommit | notebook.fresh_number();
  CommitNote noted{change.cause,
                   file_.ino(),
                   Blob{sparse_bytes_of(change.request)},
                   {},
                   change.has_time,
                   change.lock_losses,
                   change.failures};
  if (change.attributes) noted.attributes.push_back(*change.attributes);
  change.note = notebook.write(noted);
}

void CommitQueue::note_failures(FileNote& noted) const {
  noted.of_dirty_pages = of_dirty_pages;
  noted.failures = failures_;
  noted.failures_reported = failures_reported_;
  if (failures_ > 0) noted.failure = NotedError::of(failure_);
}

void CommitQueue::inherit(const FileNote& noted) {
  of_dirty_pages = noted.of_dirty_pages;
  failures_ = noted.failures;
  failures_reported_ = noted.failures_reported;
  failure_ = noted.failure.error();
}

void CommitQueue::inherit(Inherited<CommitNote> commit, std::vector<Inherited<WriteNote>> writes) {
  const CommitNote& was = commit.value;
  Queued& change = *changes_.emplace_back(std::make_shared<Queued>());
  // The request is not complete, so decode() would refuse it.
  DFS_ASSERT(
      detail::decode_fields(was.request.bytes, &change.request, detail::list_fields<CommitWrites>)
          .ok());
  change.begun = common_.bus.now();
  change.cause = was.cause;
  change.note = std::move(commit.note);
  change.lock_losses = was.lock_losses;
  change.failures = was.failures;
  change.has_time = was.has_time;
  if (!was.attributes.empty()) change.attributes = was.attributes.front();
  for (Inherited<WriteNote>& write : writes) {
    add_write(change, write.value.offset, std::move(write.bytes), write.value.ms);
    change.write_notes.push_back(std::move(write.note));
  }
  writer_ = change.request.as;
  writer_.origin = {};
}

void CommitQueue::drop_applied() {
  OnceOnly& once = common_.heads.once;
  file_.pages.believed_size = file_.attributes().size;
  while (!empty() && once.was_applied(changes_.front()->cause)) remove_first();
  if (!empty() && once.is_in_doubt(changes_.front()->cause)) {
    changes_.front()->request.version = file_.committed().version;
  }
}

// Until the end of the takeover, the queue has no other changes.
void CommitQueue::start_inherited() {
  for (const Pointer& change : std::deque(changes_)) {
    common_.background.spawn(run(change, file_.shared_from_this()));
  }
}

}  // namespace dfs::mount
