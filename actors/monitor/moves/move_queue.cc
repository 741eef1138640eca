#include "actors/monitor/moves/move_queue.h"

#include <algorithm>

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/slice_tree.h"
#include "messages/crypto/customer_key.h"

namespace dfs {

namespace {

constexpr size_t kPacksOfBatchMax = 16;

// A rebuild leaves encrypted objects in a plain pool. A pool keeps its plain objects when it gets a
// key.
Result<bool> encryption_fits(Rows& rows, ObjectId id, const ObjectRow& row, const PoolView& from,
                             const PoolView& to) {
  DFS_VALUE(const KeyId key, key_of_object(rows, id, row));
  const bool encrypted = key != 0;
  if (encrypted && !is_pool_key(key)) return from.encrypted == to.encrypted;
  return encrypted ? to.encrypted : !from.encrypted && !to.encrypted;
}

}  // namespace

bool has_blocks_outside(const ClusterView& cluster, const ObjectRow& row, PoolId pool) {
  return std::ranges::any_of(row.overrides, [&](const Override& each) {
    const GroupView* const group = cluster.group(each.group);
    return group != nullptr && group->pool != pool;
  });
}

// The heads cannot read what a customer's key encrypts.
Result<bool> needs_rewrite(Rows& rows, const ClusterView& cluster, const ObjectRow& row,
                           PoolId pool) {
  const PoolView& to = cluster.pool(pool);
  if (to.frames && !cluster.serves_frames()) return false;
  if (row.pack != 0) {
    DFS_VALUE(const PackRow pack, rows.require<PackRow>(keys::pack(row.pack)));
    return !has_format_of(to, pack, row);
  }
  const Seal& seal = row.seal;
  if (row.groups.empty() || row.size == 0 || has_customer_key(seal)) return false;
  if (seal.cipher != Cipher::none && seal.framed != to.frames) return true;
  return seal.compression.is_set() ? !to.compress : to.compress && !row.incompressible;
}

void MoveQueue::add(std::vector<ColdFile> files) {
  for (ColdFile& file : files) files_.push_back(std::move(file));
}

Result<void> MoveQueue::examine(Rows& rows, const ClusterView& cluster) {
  has_holds_ = false;
  if (!has_files()) return {};
  DFS_VALUE(const SafePools pools, SafePools::load(rows));
  PoolDemands demands(rows, pools);
  Look look{rows, cluster, pools, demands};
  for (size_t slices = 0; has_files() && slices < kSlicesAtOnce; ++slices) {
    const Result<bool> ended = examine_first(look, slices);
    if (ended && !*ended) break;
    // A former version may have ended since it was found. Its indexes are gone then.
    const bool has_expired = files_.front().ino == 0 && ended.code() == Code::corrupt;
    files_.pop_front();
    offset_ = 0;
    if (!ended && !has_expired) return ended.error();
  }
  return {};
}

// Returns whether it has reached the end of the file.
Result<bool> MoveQueue::examine_first(Look& look, size_t& slices) {
  ColdFile& file = files_.front();
  InodeRow inode;
  if (file.ino != 0 &&
      (file.follows || std::ranges::any_of(file.slices, is_index, &Slice::object))) {
    DFS_VALUE(auto now, look.rows.get<InodeRow>(keys::inode(file.ino)));
    if (!now) return true;
    inode = std::move(*now);
    file.slices = inode.slices;
  }
  if (file.follows) {
    follows_ = true;
    DFS_VALUE(look.demand, look.demands.of_file(file.ino, inode, file.pool, file.follows->arrived));
    file.pool = look.demand.pool.name;
    if (has_unmet_bytes(look.demand, inode)) {
      file_move(file.ino, look.demand.pool.row.id, look.demand.key);
    }
  }
  return visit_slices(look.rows, file.slices, offset_, UINT64_MAX,
                      [&](const Slice& slice) -> Result<bool> {
                        DFS_CHECK(examine_object(look, slice.object));
                        offset_ = slice.end();
                        return ++slices < kSlicesAtOnce;
                      });
}

Result<void> MoveQueue::examine_object(Look& look, ObjectId named) {
  Rows& rows = look.rows;
  const ColdFile& file = files_.front();
  const PoolView* const to = look.cluster.pool_named(file.pool.empty() ? kDefaultPool : file.pool);
  DFS_VALUE(const auto own, rows.get<ObjectRow>(keys::object(named)));
  if (to == nullptr || !own || own->state != ObjectState::live) return {};
  DFS_VALUE(const NumberedObject object, follow_forwarder(rows, named));
  const auto& [id, row] = object;
  if (row.absence == Absence::lost) return {};
  DFS_VALUE(const bool moves,
            file.follows ? may_follow(look, named, object) : may_be_ordered(look, object, *to));
  DFS_VALUE(const auto pool, pool_of_object(rows, id, row));
  if (!moves || !pool) return {};
  DFS_VALUE(const bool rewrites, needs_rewrite(rows, look.cluster, row, to->id));
  const uint64_t bytes = rewrites && row.pack == 0 ? content_size_of(row) : row.size;
  Demotion move{id, bytes, row.pack, *pool};
  if (look.pools.numbered(to->id).is_as_safe_as(look.pools.numbered(*pool))) {
    add_move(named, to->id, move);
    return {};
  }
  DFS_VALUE(move.key, key_of_object(rows, id, row));
  move.placed = row.placed;
  add_demotion(named, to->id, std::move(move));
  return {};
}

// Whether an order, a rule or a transition moves the object.
Result<bool> MoveQueue::may_be_ordered(Look& look, const NumberedObject& object,
                                       const PoolView& to) {
  const auto& [id, row] = object;
  DFS_VALUE(const auto pool, pool_of_object(look.rows, id, row));
  const bool is_there = pool == to.id && !has_blocks_outside(look.cluster, row, to.id);
  DFS_VALUE(const bool rewrites, needs_rewrite(look.rows, look.cluster, row, to.id));
  if (!pool || (is_there && !rewrites)) return false;
  const PoolView& from = look.cluster.pool(*pool);
  if (std::ranges::contains(files_.front().colder, from.name)) return false;
  if (for_rules_ && !is_there && std::ranges::contains(row.left, to.id)) return false;
  DFS_VALUE(const bool fits, encryption_fits(look.rows, id, row, from, to));
  refused_ = refused_ || (!fits && !is_there);
  return fits;
}

// Whether the object moves with a file that follows. If it cannot, the file gets a new one.
Result<bool> MoveQueue::may_follow(Look& look, ObjectId named, const NumberedObject& object) {
  const auto& [id, row] = object;
  const ColdFile& file = files_.front();
  const PoolDemand& demand = look.demand;
  DFS_VALUE(const bool is_held, is_object_held(look.rows, id));
  met_hold_ = met_hold_ || (is_held && demand.arrived);
  DFS_VALUE(const bool unmet, look.demands.is_unmet(demand, id, row));
  if (!unmet) {
    if (!file.follows->compresses) return false;
    DFS_VALUE(const auto pool, pool_of_object(look.rows, id, row));
    if (pool != demand.pool.row.id) return false;
    return needs_rewrite(look.rows, look.cluster, row, *pool);
  }
  DFS_VALUE(const KeyId key, key_of_object(look.rows, id, row));
  if (key == 0 ? demand.key == 0 : !is_pool_key(key) || demand.pool.row.key != 0) return true;
  if (file.ino == 0) return false;
  file_move(file.ino, demand.pool.row.id, key == 0 ? demand.key : key).objects.insert(named);
  return false;
}

void MoveQueue::add_move(ObjectId named, PoolId to, const Demotion& move) {
  const auto is_it = [&](const MoveBatch::Item& item) { return item.move.object == move.object; };
  if (move.pack != 0) {
    members_ += packs_[{to, move.pack}].emplace(move.object, Member{move.bytes, move.from}).second;
  } else if (has_holds_ || std::ranges::none_of(objects_, is_it)) {
    objects_.push_back({{move.object, to}, move.bytes, named, move.from});
  }
}

void MoveQueue::add_demotion(ObjectId named, PoolId to, Demotion demotion) {
  if (auto former = stayed_.extract({named, to})) {
    demotion.movers = std::move(former.mapped().movers);
    staying_files_ -= demotion.movers.size();
  }
  auto& movers = demotions_.try_emplace({named, to}, std::move(demotion)).first->second.movers;
  const MovedFile& mover = files_.front().mover;
  const auto [first, last] = movers.equal_range(mover.ino);
  if (std::any_of(first, last, [&](const auto& known) { return known.second == mover; })) return;
  movers.emplace(mover.ino, mover);
  ++demoting_files_;
}

FileMove& MoveQueue::file_move(Ino ino, PoolId pool, KeyId key) {
  return file_moves_.try_emplace({ino, pool, key}, FileMove{ino, pool, key, !follows_})
      .first->second;
}

bool MoveQueue::must_search(bool all) const {
  return search_ || (!demotions_.empty() && (all || demoting_files_ >= kDemotingFilesMax));
}

std::vector<ObjectId> MoveQueue::take_objects_to_hold() {
  if (!search_) {
    for (const auto& [move, demotion] : demotions_) to_hold_.push_back(demotion.object);
    search_.emplace(std::exchange(demotions_, {}));
    demoting_files_ = 0;
    has_holds_ = true;
  }
  const auto first =
      to_hold_.end() - static_cast<ptrdiff_t>(std::min(to_hold_.size(), kHoldsAtOnce));
  std::vector<ObjectId> some(first, to_hold_.end());
  to_hold_.erase(first, to_hold_.end());
  return some;
}

Result<void> MoveQueue::search(Rows& rows) {
  DFS_CHECK(search_->step(rows));
  if (!search_->has_ended()) return {};
  ObjectId last = 0;
  for (auto& [move, demotion] : search_->take_result()) {
    const auto [named, to] = move;
    if (demotion.is_needed) {
      keep_for_sharers(named, to, std::move(demotion));
    } else if (std::exchange(last, named) != named) {
      add_move(named, to, demotion);
    }
  }
  search_.reset();
  return {};
}

// The files for which the move is meant get their own objects. Former versions cannot.
void MoveQueue::keep_for_sharers(ObjectId named, PoolId to, Demotion demotion) {
  for (const auto& [ino, mover] : demotion.movers) {
    if (mover.is_present && !demotion.linked.contains(ino) && demotion.key != kKeyOfCustomer) {
      file_move(ino, to, demotion.key).objects.insert(named);
    } else {
      kept_shared_ = kept_shared_ || mover.version != 0;
    }
  }
  if (staying_files_ >= kDemotingFilesMax) return;
  staying_files_ += demotion.movers.size();
  stayed_.emplace(std::pair(named, to), std::move(demotion));
}

bool MoveQueue::needs_holds() const {
  return has_holds_ && (search_ || !objects_.empty() || members_ > 0 || !file_moves_.empty());
}

std::optional<FileMove> MoveQueue::take_file() {
  if (file_moves_.empty() || (has_files() && !has_holds_)) return std::nullopt;
  return std::move(file_moves_.extract(file_moves_.begin()).mapped());
}

MoveBatch MoveQueue::take(bool all) {
  if (!objects_.empty()) return take_objects();
  return members_ >= (all || has_holds_ ? 1 : kMembersMax) ? take_members() : MoveBatch();
}

MoveBatch MoveQueue::take_objects() {
  MoveBatch batch;
  for (uint64_t bytes = 0; !objects_.empty(); objects_.pop_front()) {
    bytes += objects_.front().bytes;
    const bool is_full = batch.items.size() == kBatchObjectsMax || bytes > kBatchBytesMax;
    if (is_full && !batch.items.empty()) break;
    batch.items.push_back(objects_.front());
  }
  return batch;
}

MoveBatch MoveQueue::take_members() {
  MoveBatch batch{.of_members = true};
  const PoolId pool = packs_.begin()->first.first;
  uint64_t bytes = 0;
  for (size_t i = 0; i < kPacksOfBatchMax && !packs_.empty(); ++i) {
    if (packs_.begin()->first.first != pool) break;
    PackMembers& members = packs_.begin()->second;
    for (; !members.empty(); members.erase(members.begin()), --members_) {
      const auto [id, member] = *members.begin();
      bytes += member.bytes + kTagBytes;
      if (bytes > kPackBytes || batch.items.size() == kPackMembersMax) return batch;
      batch.items.push_back({{id, pool}, member.bytes, id, member.from});
    }
    packs_.erase(packs_.begin());
  }
  return batch;
}

}  // namespace dfs
