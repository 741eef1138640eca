// The objects that a restore holds until its files name them.
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/packs.h"
#include "actors/monitor/retrieval/operations.h"

namespace dfs::retrieval {

namespace {

class ObjectIntake {
 public:
  ObjectIntake(VersionedRows& rows, OrderRow& order)
      : rows_(rows), view_(order.view), proves_(order.proves) {}

  Result<void> run(const KeepRetrieved& command) {
    if (!command.packs.empty()) DFS_CHECK(pack_.emplace(rows_, command.packs.front()).accept());
    for (const RetrievedObject& each : command.objects) {
      DFS_VALUE(const ObjectId id, make(each));
      const std::string key = held_key(view_.number, each.former);
      DFS_VALUE(const auto held, rows_.get<HeldRow>(key));
      if (id == 0 || held) continue;
      reasons_.add({Slice{.object = id}});
      rows_.put(key, HeldRow{id});
    }
    DFS_CHECK(reasons_.settle());
    return pack_ ? pack_->finish() : Result<void>();
  }

 private:
  // 0: an object has died since the leader's look. The leader will fetch it.
  Result<ObjectId> make(const RetrievedObject& object) {
    if (!object.uploads.empty()) return take_upload(object);
    if (!object.bytes.bytes.bytes.empty()) return make_small(object);
    if (pack_) return take_member(object, *pack_);
    if (is_index(object.former.id)) {
      std::vector<Slice> slices = object.slices;
      const FormerObject& former = object.former;
      if (!renumber(rows_, view_.number, former.sealed, former.pool, slices)) return ObjectId{0};
      return reasons_.make_index(std::move(slices));
    }
    DFS_VALUE(const auto row, rows_.get<ObjectRow>(keys::object(object.former.id)));
    return row && row->state == ObjectState::live ? object.former.id : 0;
  }

  Result<ObjectId> take_upload(const RetrievedObject& object) {
    const CommitFile& upload = object.uploads.front();
    if (const char* const why = upload.layout.invalid()) return Error{Code::invalid, why};
    const ObjectId id = upload.layout.object;
    DFS_CHECK(accept_object(rows_, upload, 0));
    DFS_VALUE(ObjectRow row, rows_.require<ObjectRow>(keys::object(id)));
    row.seal.made_for = upload.seal.made_for;
    reasons_.drop(id);
    return note_stored(id, std::move(row), object);
  }

  Result<ObjectId> take_member(const RetrievedObject& object, NewPack& pack) {
    const FileRange place{object.pack_offset, object.entry.length};
    DFS_VALUE(const ObjectId id, reasons_.make_member(pack, place));
    DFS_VALUE(ObjectRow row, rows_.require<ObjectRow>(keys::object(id)));
    return note_stored(id, std::move(row), object);
  }

  ObjectId note_stored(ObjectId id, ObjectRow row, const RetrievedObject& object) {
    if (!object.from_nodes || !proves_) view_.fetched_bytes += row.size;
    if (object.placed) mark_placed(rows_, row);
    rows_.put(keys::object(id), std::move(row));
    return id;
  }

  Result<ObjectId> make_small(const RetrievedObject& object) {
    DFS_VALUE(const ObjectId id, reasons_.make_small_object(object.bytes));
    DFS_VALUE(const auto pool, rows_.get<PoolRow>(keys::pool(object.pool)));
    if (object.placed && pool) {
      ObjectRow row;
      row.pool = pool->id;
      mark_placed(rows_, row);
      rows_.put(keys::object(id), std::move(row));
    }
    DFS_CHECK(queue_for_packing(rows_, id, object.pool, object.entry));
    return id;
  }

  VersionedRows& rows_;
  RestoreProgress& view_;
  const bool proves_;
  Reasons reasons_{rows_};
  std::optional<NewPack> pack_;
};

}  // namespace

Result<void> renumber(Rows& rows, uint64_t order, bool sealed, const std::string& pool,
                      std::vector<Slice>& slices) {
  for (Slice& slice : slices) {
    DFS_VALUE(const auto held, rows.get<HeldRow>(held_key(order, {slice.object, sealed, pool})));
    if (!held) return {Code::unavailable, "some content has left the cluster meanwhile"};
    slice.object = held->object;
  }
  return {};
}

Result<Done> keep_retrieved(VersionedRows& rows, const KeepRetrieved& command) {
  DFS_VALUE(OrderRow order, running_order(rows, command.number));
  DFS_CHECK(ObjectIntake(rows, order).run(command));
  if (order.proves) order.view.fetched_bytes += command.healed_bytes;
  store_order(rows, order);
  return Done{};
}

}  // namespace dfs::retrieval
