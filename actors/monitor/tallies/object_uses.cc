#include "actors/monitor/tallies/object_uses.h"

#include <algorithm>

#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

namespace {

// As much of an ObjectRow as the totals depend on.
struct UsedObject {
  ObjectState state = ObjectState::live;
  uint64_t size = 0;
  ObjectId pack = 0;
  uint64_t uses = 0;
  uint64_t used_bytes = 0;
  MemberFrames frames;
  DFS_FIELDS(state, size, pack, uses, used_bytes, frames)
};

Result<void> add_used_bytes(TotalsRow& totals, ObjectId id, const std::string& row, int sign) {
  DFS_VALUE(const UsedObject object, decode<UsedObject>(row));
  if (object.state != ObjectState::live || object.uses == 0) return {};
  const uint64_t stored = object.size - saved_by_frames(object.size, object.frames);
  const auto bytes = static_cast<int64_t>(stored != 0 ? stored : object.used_bytes);
  (is_small_object(id) && object.pack == 0 ? totals.on_heads : totals.on_nodes) += sign * bytes;
  return {};
}

}  // namespace

void ObjectUses::add(const std::vector<Slice>& slices, int sign) {
  for (auto slice = slices.begin(); slice != slices.end(); ++slice) {
    const bool is_first = std::ranges::find(slices, slice->object, &Slice::object) == slice;
    if (is_first) changes_[slice->object] += sign;
  }
}

Result<void> ObjectUses::store() {
  while (!changes_.empty()) {
    const auto [id, change] = *changes_.begin();
    changes_.erase(changes_.begin());
    if (change == 0 && !late_.contains(id)) continue;
    DFS_VALUE(auto row, rows_.get<ObjectRow>(keys::object(id)));
    if (!row || row->state != ObjectState::live) continue;
    const int64_t uses = static_cast<int64_t>(row->uses) + change;
    row->uses = static_cast<uint64_t>(std::max<int64_t>(uses, 0));
    if (is_index(id)) {
      pass_on(id, *row);
    } else if (is_forwarder(id, *row)) {
      const bool is_used = row->uses > 0;
      if (std::exchange(row->passes_on, is_used) != is_used) add(row->slices, is_used ? 1 : -1);
    } else {
      DFS_CHECK(note_use_of_bytes(id, *row));
    }
    rows_.put(keys::object(id), *row);
  }
  return {};
}

Result<void> ObjectUses::note_use_of_bytes(ObjectId id, ObjectRow& row) {
  if (row.uses == 0 || row.size != 0) {
    row.used_bytes = 0;
  } else if (row.used_bytes == 0 && is_small_object(id)) {
    DFS_VALUE(const auto bytes, rows_.get<SmallBytesRow>(keys::small_bytes(id)));
    if (bytes) row.used_bytes = bytes->size();
  }
  return {};
}

// A new index mostly replaces an old one with nearly the same slices. So it pays for that one.
void ObjectUses::pass_on(ObjectId id, ObjectRow& index) {
  const bool is_used = index.uses > 0;
  if (index.passes_on == is_used) return;
  if (rows_.is_added(keys::object(id))) {
    ++indexes_left_;
  } else if (indexes_left_ > 0) {
    --indexes_left_;
  } else {
    rows_.put(keys::numbered(keys::kLateIndexes, id), MarkRow());
    totals_.has_late_indexes = true;
    return;
  }
  index.passes_on = is_used;
  add(index.slices, is_used ? 1 : -1);
}

Result<void> ObjectUses::drop_erased_indexes() {
  Result<void> dropped;
  rows_.visit_changes(keys::kObject, [&](auto& key, auto& before, auto& now) {
    if (now || !is_index(read_u64(key, 1))) return;
    const Result<ObjectRow> index = decode<ObjectRow>(*before);
    if (!index) dropped = index.error();
    if (index && index->passes_on) add(index->slices, -1);
  });
  return dropped;
}

Result<void> ObjectUses::count_bytes() {
  Result<void> counted;
  rows_.visit_changes(keys::kObject, [&](auto& key, auto& before, auto& now) {
    const ObjectId id = read_u64(key, 1);
    if (is_index(id)) return;
    if (before && counted) counted = add_used_bytes(totals_, id, *before, -1);
    if (now && counted) counted = add_used_bytes(totals_, id, *now, 1);
  });
  return counted;
}

}  // namespace dfs
