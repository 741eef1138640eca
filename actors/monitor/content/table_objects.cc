#include "actors/monitor/content/table_objects.h"

#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/packs.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

std::set<ObjectId> objects_in(const std::vector<Slice>& slices) {
  std::set<ObjectId> objects;
  for (const Slice& slice : slices) objects.insert(slice.object);
  return objects;
}

Result<ObjectId> Reasons::make(ObjectId kind, ObjectRow row) {
  DFS_VALUE(const auto found, rows_.get<ContentRow>(keys::content()));
  ContentRow content = found.value_or(ContentRow());
  const ObjectId id = kind | ++content.in_table;
  rows_.put(keys::content(), content);
  rows_.insert(keys::object(id), std::move(row));
  drop(id);
  return id;
}

Result<ObjectId> Reasons::make_small_object(SmallBytesRow bytes) {
  DFS_VALUE(const ObjectId id, make(kSmallObjectBit, ObjectRow()));
  rows_.insert(keys::small_bytes(id), std::move(bytes));
  return id;
}

Result<ObjectId> Reasons::make_member(NewPack& pack, const FileRange& place) {
  DFS_VALUE(const ObjectId id, make(kSmallObjectBit, ObjectRow()));
  DFS_CHECK(pack.take(id, ObjectRow(), place));
  return id;
}

Result<ObjectId> Reasons::make_index(std::vector<Slice> slices) {
  add(slices);
  ObjectRow row;
  row.slices = std::move(slices);
  return make(kIndexBit, std::move(row));
}

void Reasons::add(const std::vector<Slice>& slices) {
  for (const ObjectId id : objects_in(slices)) ++changes_[id];
}

void Reasons::drop(const std::vector<Slice>& slices) {
  for (const ObjectId id : objects_in(slices)) drop(id);
}

Result<void> Reasons::settle() {
  while (!changes_.empty()) {
    const auto [id, change] = *changes_.begin();
    changes_.erase(changes_.begin());
    if (change == 0) continue;
    DFS_VALUE(auto row, rows_.get<ObjectRow>(keys::object(id)));
    if (!row || row->state != ObjectState::live) continue;
    const int64_t copies = static_cast<int64_t>(row->copies) + change;
    row->copies = static_cast<uint64_t>(std::max<int64_t>(copies, 0));
    if (copies >= 0) {
      rows_.put(keys::object(id), std::move(*row));
    } else {
      DFS_CHECK(end(id, std::move(*row)));
    }
  }
  return {};
}

Result<void> Reasons::end(ObjectId id, ObjectRow row) {
  if (is_small_object(id)) {
    DFS_CHECK(release_bytes(rows_, id, row, for_good_));
  } else if (is_forwarder(id, row)) {
    drop(row.slices);
    return end_object(rows_, id, std::nullopt);
  } else if (!is_index(id)) {
    return end_object(rows_, id, std::move(row));
  } else if (indexes_left_ == 0) {
    rows_.put(keys::with_u64(keys::kDeadIndex, id), MarkRow());  // its last reason
    rows_.put(keys::object(id), std::move(row));
    return {};
  } else {
    --indexes_left_;
    drop(row.slices);
  }
  rows_.erase<ObjectRow>(keys::object(id));
  return {};
}

Result<Pruned> release_indexes(VersionedRows& rows, const ReleaseIndexes& request) {
  DFS_VALUE(const auto marks, rows.first_keys(std::string(1, keys::kDeadIndex), request.limit));
  Reasons reasons(rows);
  for (const std::string& mark : marks) {
    rows.erase<MarkRow>(mark);
    reasons.drop(read_u64(mark, 1));
  }
  DFS_CHECK(reasons.settle());
  return Pruned{static_cast<uint32_t>(marks.size()), !marks.empty()};
}

}  // namespace dfs
