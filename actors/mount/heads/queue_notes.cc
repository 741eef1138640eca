// The notes of a ChangeQueue.
#include <algorithm>

#include "actors/mount/heads/change_queue.h"

namespace dfs::mount {

void ChangeQueue::note_stream() {
  const auto sent = std::ranges::upper_bound(queued_, sent_, {}, &Waiting::number);
  stream_note_ = session_.notebook.write(StreamNote{stream_,
                                                    batches_,
                                                    static_cast<uint64_t>(sent - queued_.begin()),
                                                    numbers_,
                                                    last_made_,
                                                    {},
                                                    has_packs_});
}

void ChangeQueue::note(Waiting& each) {
  Notebook& notebook = session_.notebook;
  if (!notebook.is_open()) return;
  QueuedNote noted{each.number,
                   each.change,
                   each.touched,
                   each.path,
                   each.bytes,
                   each.event_bytes,
                   each.uid,
                   each.acting_uid,
                   each.ends_victim,
                   each.top,
                   each.file_offset,
                   each.mode,
                   {},
                   each.way,
                   each.pool,
                   each.size_before};
  if (each.content_bytes() > kSmallWriteBytesMax) {
    CommitWrites packed = *each.writes;
    noted.member = std::exchange(packed.content, {});
    packed.pack_offset = 1;  // any offset makes the request valid without its content
    noted.change.request.bytes = sparse_bytes_of(packed);
  } else if (each.writes) {
    noted.change.request.bytes = sparse_bytes_of(*each.writes);
  }
  each.note = notebook.write(noted);
}

// The successor sends all of it before it queues more. So it needs no growth.
void ChangeQueue::inherit() {
  size_t sent = 0;
  for (auto& noted : session_.notebook.inherit<StreamNote>()) {
    const StreamNote& was = noted.value;
    stream_ = was.stream;
    batches_ = was.batches;
    sent = was.sent;
    has_packs_ = was.has_packs;
    numbers_ = was.numbers;
    last_made_ = was.last_made;
    stream_note_ = std::move(noted.note);
    if (!was.failure.empty()) on_refused({}, {Code::io_error, was.failure});
  }
  auto changes = session_.notebook.inherit<QueuedNote>();
  std::ranges::sort(changes, {}, [](const auto& each) { return each.value.place; });
  for (auto& noted : changes) {
    QueuedNote& was = noted.value;
    PendingChange change{.change = std::move(was.change),
                         .touched = std::move(was.touched),
                         .path = std::move(was.path),
                         .way = std::move(was.way),
                         .event_bytes = was.event_bytes,
                         .uid = was.uid,
                         .acting_uid = was.acting_uid,
                         .ends_victim = was.ends_victim,
                         .top = was.pool_directory,
                         .pool = std::move(was.pool),
                         .file_offset = was.file_offset,
                         .mode = was.mode,
                         .size_before = was.size_before};
    if (change.change.type == Type::CommitWrites) {
      change.writes = *decode<CommitWrites>(std::exchange(change.change.request, {}).bytes);
      if (std::exchange(change.writes->pack_offset, 0) != 0)
        change.writes->content = std::move(was.member);
    }
    if (size() < sent) sent_ = was.place;
    add({std::move(change), was.place, bus_.now(), was.bytes, std::move(noted.note)});
  }
  precede_all();
}

}  // namespace dfs::mount
