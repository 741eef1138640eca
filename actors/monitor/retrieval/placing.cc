#include "actors/monitor/retrieval/placing.h"

#include "actors/monitor/buckets/key_files.h"
#include "actors/monitor/tree/followers.h"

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
  if (order.proves) inode.stamp = stamp_of_content(former.inode);
  DFS_CHECK(renumber(rows, order.view.number, item.sealed, item.pool, inode.slices));
  const std::string path = first_missing(rows, order.target(path_of_item(item)));
  const Result<bool> seals = goes_to_encrypted_pool(rows, path);
  if (seals && *seals && !item.sealed) {
    return Error{Code::unavailable, "a directory has got an encrypted pool meanwhile"};
  }
  return inode;
}

Result<void> Placing::take_objects(const RetrievedItem& item, InodeRow& inode) const {
  DFS_VALUE(InodeRow fresh, new_inode(item));
  inode.content = std::move(fresh.content);
  inode.slices = std::move(fresh.slices);
  inode.sliced = fresh.sliced;
  inode.block_bytes = fresh.block_bytes;
  inode.encrypted = fresh.encrypted;
  return {};
}

// The file keeps its number, its version and its ETag. The history keeps the former objects. An
// object that both rows name has its reason already (history/former_content.h).
Result<void> Placing::mend_file(const RetrievedItem& item, Found file) {
  if (!mended.insert(file.ino).second) return {};
  const std::set<ObjectId> before = objects_in(file.inode.slices);
  DFS_CHECK(take_objects(item, file.inode));
  std::vector<Slice> added = file.inode.slices;
  std::erase_if(added, [&](const Slice& slice) { return before.contains(slice.object); });
  reasons.add(added);
  rows.put(keys::inode(file.ino), std::move(file.inode));
  return {};
}

// Content keeps the compression that it has in the point. A move may also have taken copies from an
// object since the leader has chosen it. Only a file in its former place may stay less safe.
Result<void> Placing::check_content(const std::string& path, const Found& file) {
  if (!order.proves || file.inode.type != FileType::file) return {};
  DFS_VALUE(const std::string pool, pool_for(rows, path));
  const Result<void> fits = sharing.check(file.inode, file.inode.slices, pool, path);
  if (fits) return sharing.note_copy(file.ino);
  if (fits.code() != Code::conflict) return fits;
  return mark_follower(rows, file.ino, {.arrived = !order.is_in_place(), .compresses = true});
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
