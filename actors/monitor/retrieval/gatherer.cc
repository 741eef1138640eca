#include "actors/monitor/retrieval/gatherer.h"

#include "actors/monitor/content/sharing_rule.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/retrieval/point_walk.h"
#include "actors/monitor/retrieval/vault_object.h"
#include "actors/monitor/rows/object_kinds.h"
#include "messages/feature_levels.h"

namespace dfs::retrieval {

namespace {

constexpr size_t kObjectsAtOnce = 8;

// A rebuild joins the pieces of a file by its inode number. Without one, it must not place them.
PackEntry entry_for(const PointObject& object, const Slice& slice, PackEntry file) {
  uint64_t size = object.row.size != 0 ? object.row.size : object.bytes.size();
  size = object.row.seal.content_size(size);
  if (slice.length == size && slice.length == file.length) {
    file.ino = 0;
  } else {
    const bool is_piece = slice.length == size && file.ino != 0;
    file.file_offset = is_piece ? slice.file_offset : FileHint::kScattered;
  }
  if (file.path.size() > kPathBytesMax) file.path.clear();
  return file;
}

}  // namespace

Gatherer::Gatherer(const RetrievalContext& context, ReadProof& proof, Damages& damages,
                   Survey survey)
    : context_(context),
      proof_(proof),
      damages_(damages),
      survey_(std::move(survey)),
      fetches_(context.head.bus, kObjectsAtOnce, 2 * ChunkWindow::memory_for(UINT64_MAX)) {}

Task<Result<void>> Gatherer::add(std::vector<Slice> slices, const Recipient* recipient) {
  std::set<ObjectId> ids;
  for (const Slice& slice : slices) {
    const FormerObject former = recipient->former(slice.object);
    DFS_CO_VALUE(const auto held, context_.head.table.get(held_key(context_.number, former)));
    if (!held && !damages_.contains(former)) ids.insert(slice.object);
  }
  if (ids.empty()) co_return Result<void>();
  const auto describe = [ids, pools = context_.pools](Table& point) {
    return pools->describe(point, ids);
  };
  DFS_AWAIT_VALUE(const std::vector<PointObject> objects, context_.point->read(describe));
  for (const PointObject& object : objects) {
    if (!under_way_.insert(recipient->former(object.id)).second) continue;
    const Slice slice = *std::ranges::find(slices, object.id, &Slice::object);
    DFS_AWAIT_OK(add_object(&object, slice, recipient));
  }
  if (under_way_.size() > kPageItemsMax) DFS_AWAIT_OK(flush());
  co_return Result<void>();
}

Task<Result<void>> Gatherer::add_object(const PointObject* object, Slice slice,
                                        const Recipient* recipient) {
  RetrievedObject wanted{recipient->former(object->id)};
  if (is_index(object->id)) {
    wanted.slices = object->row.slices;
    DFS_AWAIT_OK(add(wanted.slices, recipient));
    if (survey_) indexes_.push_back(std::move(wanted));
    co_return Result<void>();
  }
  if (!survey_ && object->row.pack == 0) co_return Result<void>();
  wanted.entry = entry_for(*object, slice, recipient->file);
  // It may be on its way into another pool. It then comes from there.
  if (!is_small_object(object->id) && !started_.insert(object->id).second) {
    DFS_AWAIT_OK(fetches_.join());
  }
  const uint64_t memory = ChunkWindow::memory_for(object->row.size);
  DFS_AWAIT(fetches_.await_room(memory));
  if (fetches_.has_failed()) co_return DFS_AWAIT(fetches_.join());
  fetches_.start(bring(*object, std::move(wanted), recipient->pool), memory);
  co_return Result<void>();
}

Task<Result<void>> Gatherer::bring(PointObject object, RetrievedObject wanted, PoolView usual) {
  Rows rows(context_.head.table);
  DFS_CO_VALUE(const bool is_here, is_still_here(rows, object, context_.is_own_point));
  DFS_AWAIT_VALUE(const ObjectId living, find_copy(&object, is_here));
  if (living == object.id && is_here) {
    DFS_CO_VALUE(const bool shares, may_share(object, wanted.former, usual));
    const RetrievedObject itself{wanted.former};
    if (shares) co_return DFS_AWAIT(keep(itself));
  }
  const bool is_on_heads = is_small_object(object.id) && object.row.pack == 0;
  wanted.from_nodes = living != 0 && !is_on_heads;
  if (const Result<void> planned = plan(object, usual, wanted); !planned) {
    if (survey_) damages_[wanted.former] = planned.error().text;
    co_return Result<void>();
  }
  if (is_on_heads) co_return DFS_AWAIT(keep(std::move(wanted)));
  if (is_small_object(object.id)) {
    if (!wanted.from_nodes || !survey_) co_return Result<void>();  // `members_` has it
    co_return DFS_AWAIT(members_.copy(living, std::move(wanted)));
  }
  const Result<void> fetched =
      DFS_AWAIT(fetch_object(&context_, std::move(object), wanted, living));
  if (fetched.code() != Code::corrupt) co_return fetched;
  damages_[wanted.former] = fetched.error().text;
  co_return Result<void>();
}

// A readable object of the cluster with this content: the object itself, or one that the restore
// holds for another pool. 0: there is none.
Task<Result<ObjectId>> Gatherer::find_copy(const PointObject* object, bool is_here) {
  std::vector<HeldRow> known;
  if (!is_small_object(object->id)) {
    Rows rows(context_.head.table);
    const std::string prefix = key_in(kHeld, context_.number, object->id);
    DFS_CO_VALUE(known, rows_with_prefix<HeldRow>(rows, prefix));
  }
  if (is_here) known.insert(known.begin(), HeldRow{object->id});
  for (const HeldRow& each : known) {
    DFS_AWAIT_VALUE(const bool is_readable, proof_.can_read(each.object));
    if (is_readable) co_return each.object;
  }
  co_return ObjectId{0};
}

// Without a pool for a copy, sharing is the only way to bring the file back.
Result<bool> Gatherer::may_share(const PointObject& object, const FormerObject& former,
                                 const PoolView& usual) const {
  if (former.sealed && !object.is_encrypted()) return false;
  const Result<PoolView> pool = pool_for_object(object, usual);
  if (former.pool.empty() || !pool) return true;
  const Command never_applied;
  VersionedRows rows(context_.head.table, never_applied, 1, nullptr, kSafeDefaultsLevel);
  const Result<void> fits = SharingRule(rows).check({}, {{.object = object.id}}, pool->name, {});
  if (!fits && fits.code() != Code::conflict) return fits.error();
  return fits.ok();
}

// The pool of a move or of a storage class. In a new place it counts only if it is safe enough.
Result<bool> Gatherer::keeps_chosen_pool(const PointObject& object, const PoolView& usual) const {
  if (!object.row.placed || context_.is_in_place) return object.row.placed;
  Rows rows(context_.head.table);
  DFS_VALUE(const SafePools pools, SafePools::load(rows));
  return pools.named(object.pool).is_as_safe_as(pools.numbered(usual.id));
}

// What the key of a pool has protected never goes into a plain pool.
Result<PoolView> Gatherer::pool_for_object(const PointObject& object, const PoolView& usual) const {
  const bool encrypted = usual.encrypted || object.has_pool_key();
  Result<PoolView> former = fitting_pool(context_.head.cluster, object.pool, encrypted);
  DFS_VALUE(const bool keeps_pool, keeps_chosen_pool(object, usual));
  const bool is_chosen = keeps_pool && former && former->name == object.pool;
  if (is_chosen || usual.encrypted != encrypted) return former;
  return usual;
}

Result<void> Gatherer::plan(const PointObject& object, const PoolView& usual,
                            RetrievedObject& wanted) {
  DFS_VALUE(const PoolView pool, pool_for_object(object, usual));
  wanted.pool = pool.name;
  wanted.placed = object.row.placed && pool.name == object.pool;
  if (is_small_object(object.id) && object.row.pack == 0) {
    DFS_VALUE(wanted.bytes, rewrap(object.bytes, pool));
    return {};
  }
  if (wanted.from_nodes) return {};
  if (!object.saved) {
    return {Code::not_found, "the vault never got this content of the pool " + object.pool};
  }
  return is_small_object(object.id) ? members_.add(object, wanted) : Result<void>();
}

Result<SmallBytesRow> Gatherer::rewrap(SmallBytesRow bytes, const PoolView& pool) const {
  std::string& text = bytes.bytes.bytes;
  if (std::exchange(bytes.wrapped, pool.encrypted)) {
    DFS_VALUE(text, context_.pools->open(kContentPurpose, text));
  }
  if (pool.encrypted) {
    DFS_VALUE(text, context_.pool_keys.wrap_bytes(pool, text));
  }
  return bytes;
}

Task<Result<void>> Gatherer::keep(RetrievedObject object) {
  if (!survey_) co_return Result<void>();
  unsent_bytes_ += encode(object).size();
  unsent_.push_back(std::move(object));
  if (unsent_.size() == kEntryItemsMax || unsent_bytes_ >= kEntryItemBytes) DFS_AWAIT_OK(send());
  co_return Result<void>();
}

Task<Result<void>> Gatherer::send() {
  KeepRetrieved command{context_.number, std::exchange(unsent_, {})};
  command.healed_bytes = proof_.take_healed_bytes();
  if (command.objects.empty() && command.healed_bytes == 0) co_return Result<void>();
  unsent_bytes_ = 0;
  co_return DFS_AWAIT(apply_command(context_.head, std::move(command)));
}

Task<Result<void>> Gatherer::flush() {
  const Result<void> fetched = DFS_AWAIT(fetches_.join());
  DFS_AWAIT_OK(send());
  DFS_CO_CHECK(fetched);
  under_way_.clear();
  started_.clear();
  if (!survey_) co_return DFS_AWAIT(members_.note_for_later());
  if (members_.has_members()) DFS_AWAIT_OK(survey_());
  DFS_AWAIT_OK(members_.flush());
  for (RetrievedObject& index : indexes_) {
    const std::string damage = damage_of(index.slices, index.former.sealed, index.former.pool);
    if (damage.empty()) {
      DFS_AWAIT_OK(keep(std::move(index)));
    } else {
      damages_[index.former] = damage;
    }
  }
  indexes_.clear();
  co_return DFS_AWAIT(send());
}

std::string Gatherer::damage_of(const std::vector<Slice>& slices, bool sealed,
                                const std::string& pool) const {
  for (const Slice& slice : slices) {
    const auto damage = damages_.find({slice.object, sealed, pool});
    if (damage != damages_.end()) return damage->second;
  }
  return {};
}

}  // namespace dfs::retrieval
