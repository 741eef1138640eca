#include "actors/monitor/retrieval/placing.h"

#include "actors/monitor/buckets/key_files.h"

namespace dfs::retrieval {

namespace {

constexpr size_t kNotesMax = 16;

Result<void> place_item(Placing& placing, const RetrievedItem& item) {
  switch (item.kind) {
    case RetrievedKind::enter:
      return enter_directory(placing, item);
    case RetrievedKind::file:
      return place_file(placing, item);
    case RetrievedKind::leave:
      return leave_directory(placing, item);
    case RetrievedKind::publish:
      return publish_tree(placing);
    case RetrievedKind::bucket:
      return place_bucket(placing, item);
    case RetrievedKind::version:
      return place_version(placing, item);
  }
  return {Code::malformed, "the kind of an item is not known"};
}

void note_missed(Placing& placing, const RetrievedItem& item) {
  RestoreProgress& view = placing.order.view;
  const uint64_t place = view.missed++;
  if (place >= kNamedMissesMax) return;
  const std::string path = placing.order.final_path(path_of_item(item));
  placing.rows.put(key_in(kMissed, view.number, place),
                   MissedRow{{path, item.version.id, item.missed}});
}

RetrievalCursor cursor_behind(const RetrievedItem& item) {
  if (item.kind <= RetrievedKind::leave) return {RetrievalPhase::tree, item.path};
  if (item.kind <= RetrievedKind::bucket) return {RetrievalPhase::buckets, item.path};
  return {RetrievalPhase::versions, item.path, item.version.key, item.version.sequence};
}

}  // namespace

void Placing::add_note(const std::string& note) {
  std::vector<std::string>& notes = order.view.notes;
  if (notes.size() < kNotesMax && !std::ranges::contains(notes, note)) notes.push_back(note);
}

Result<InodeRow> Placing::new_inode(const RetrievedItem& item) const {
  DFS_VALUE(const Found former, file_of(item));
  InodeRow inode = former.inode;
  inode.links = inode.type == FileType::directory ? 2 : 1;
  inode.entries = inode.fence = inode.retention_ms = inode.appends = 0;
  inode.since = inode.writer = inode.amended = inode.foreign = 0;
  inode.name.clear();
  if (inode.type != FileType::file) return inode;
  if (inode.size > 0) inode.etag = etag_of(former);  // else it would follow the inode number
  rows.date_content(inode);
  DFS_CHECK(renumber(rows, order.view.number, item.sealed, inode.slices));
  const std::string path = first_missing(rows, order.target(path_of_item(item)));
  const Result<bool> seals = goes_to_encrypted_pool(rows, path);
  if (seals && *seals && !item.sealed) {
    return Error{Code::unavailable, "a directory has got an encrypted pool meanwhile"};
  }
  return inode;
}

Result<Done> place_retrieved(VersionedRows& rows, const PlaceRetrieved& command) {
  Result<OrderRow> order = running_order(rows, command.number);
  if (!order || order->batches++ != command.batch) {
    return Error{Code::unavailable, "the restore has gone on or ended meanwhile"};
  }
  Placing placing{rows, std::move(*order)};
  for (const RetrievedItem& item : command.items) {
    if (item.missed.empty()) {
      DFS_CHECK(place_item(placing, item));
    } else {
      note_missed(placing, item);
    }
    for (const std::string& note : item.notes) placing.add_note(note);
    if (item.kind != RetrievedKind::enter) placing.order.cursor = cursor_behind(item);
  }
  DFS_CHECK(placing.reasons.settle());
  store_order(rows, placing.order);
  return Done{};
}

}  // namespace dfs::retrieval
