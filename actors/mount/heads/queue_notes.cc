// The notes of a ChangeQueue.
#include <algorithm>

#include "actors/mount/heads/change_queue.h"

namespace dfs::mount {

void ChangeQueue::note_stream() {
  stream_note_ = session_.notebook.write(StreamNote{stream_, batches_, sent_, sent_as_, numbers_,
                                                    last_made_, state_ ? "" : state_.error().text,
                                                    has_packs_, sent_with_pack_});
}

void ChangeQueue::note(Waiting& each) {
  Notebook& notebook = session_.notebook;
  if (!notebook.is_open()) return;
  if (each.place == 0) each.place = notebook.fresh_number();
  QueuedNote noted{each.place,       each.change,         each.touched,     each.path,
                   each.bytes,       each.event_bytes,    each.uid,         each.acting_uid,
                   each.ends_victim, each.pool_directory, each.file_offset, each.mode};
  if (each.writes && each.writes->content.bytes.size() > kSmallWriteBytesMax) {
    CommitWrites packed = *each.writes;
    noted.member = std::exchange(packed.content, {});
    packed.pack_offset = 1;  // any offset makes the request valid without its content
    noted.change.request.bytes = sparse_bytes_of(packed);
  } else if (each.writes) {
    noted.change.request.bytes = sparse_bytes_of(*each.writes);
  }
  each.note = notebook.write(noted);
}

void ChangeQueue::inherit() {
  for (auto& noted : session_.notebook.inherit<StreamNote>()) {
    const StreamNote& was = noted.value;
    stream_ = was.stream;
    batches_ = was.batches;
    sent_ = was.sent;
    sent_as_ = was.number;
    has_packs_ = was.has_packs;
    sent_with_pack_ = was.sent_with_pack;
    numbers_ = was.numbers;
    last_made_ = was.last_made;
    if (!was.failure.empty()) state_ = Error{Code::io_error, was.failure};
    stream_note_ = std::move(noted.note);
  }
  auto changes = session_.notebook.inherit<QueuedNote>();
  std::ranges::sort(changes, {}, [](const auto& each) { return each.value.place; });
  for (auto& noted : changes) {
    QueuedNote& was = noted.value;
    PendingChange change{.change = std::move(was.change),
                         .touched = std::move(was.touched),
                         .path = std::move(was.path),
                         .event_bytes = was.event_bytes,
                         .uid = was.uid,
                         .acting_uid = was.acting_uid,
                         .ends_victim = was.ends_victim,
                         .pool_directory = was.pool_directory,
                         .file_offset = was.file_offset,
                         .mode = was.mode};
    if (change.change.type == Type::MakeInode) last_made_ = std::max(last_made_, change.change.ino);
    if (change.change.type == Type::CommitWrites) {
      change.writes = *decode<CommitWrites>(std::exchange(change.change.request, {}).bytes);
      if (std::exchange(change.writes->pack_offset, 0) != 0)
        change.writes->content = std::move(was.member);
    }
    ++last_;
    for (const Ino ino : change.touched) touched_[ino] = last_;
    bytes_ += was.bytes;
    queued_.push_back({std::move(change), bus_.now(), was.bytes, was.place, std::move(noted.note)});
  }
  precede_all();
}

}  // namespace dfs::mount
