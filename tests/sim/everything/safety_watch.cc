#include "tests/sim/everything/safety_watch.h"

#include <algorithm>

#include "actors/monitor/rows/object_kinds.h"
#include "actors/replica/replica_rows.h"

namespace dfs::sim::everything {

namespace {

std::optional<ObjectRow> live_object(std::string_view key, std::string_view value) {
  if (key.size() != 1 + sizeof(ObjectId) || key[0] != keys::kObject) return std::nullopt;
  Result<ObjectRow> row = decode<ObjectRow>(value);
  DFS_ASSERT(row.ok());
  if (row->state != ObjectState::live) return std::nullopt;
  return std::move(*row);
}

}  // namespace

SafetyWatch::SafetyWatch(Stage& stage, CopiesChecker& copies, Process& head)
    : stage_(stage), copies_(copies) {
  (void)head.table().scan({}, {}, [this](std::string_view key, std::string_view value) {
    if (key == kAppliedKey) applied_ = decode<AppliedRow>(value)->index;
    if (auto row = live_object(key, value)) objects_[read_u64(key, 1)] = std::move(*row);
    return true;
  });
  copies.applied = [this](const Batch& batch) { take(batch); };
  copies.deleting = [this](const Copy& copy) { deleting(copy); };
}

// A pack comes in the same batch as its members, so all rows are noted first.
void SafetyWatch::take(const Batch& batch) {
  LogIndex index = 0;
  for (const auto& [key, value] : batch.changes()) {
    if (value && key == kAppliedKey) index = decode<AppliedRow>(*value)->index;
  }
  if (index <= applied_) return;
  applied_ = index;
  std::map<ObjectId, ObjectRow> before;
  for (const auto& [key, value] : batch.changes()) {
    auto row = value ? live_object(key, *value) : std::nullopt;
    if (!row) continue;
    const auto [known, is_new] = objects_.try_emplace(read_u64(key, 1), *row);
    if (is_new) count_format(known->first, *row);
    if (!is_new) before.try_emplace(known->first, std::exchange(known->second, std::move(*row)));
  }
  for (const auto& [id, row] : before) changed(id, row, objects_.at(id));
}

void SafetyWatch::changed(ObjectId id, const ObjectRow& before, const ObjectRow& after) {
  if (after.incompressible && !before.incompressible)
    stage_.count("formats: content does not shrink");
  if (is_small_object(id)) {
    if (after.pack != before.pack && objects_.contains(after.pack)) packed(before, after);
  } else if (is_forwarder(id, after)) {
    rewritten(id, before, after);
  } else if (!is_index(id) && !same(before.layout(id), after.layout(id))) {
    moved(id, before, after);
  }
}

// The heads and their archive count as safer than any pool.
void SafetyWatch::packed(const ObjectRow& before, const ObjectRow& after) {
  const ObjectRow& pack = objects_.at(after.pack);
  if (before.pack == 0) {
    stage_.count("jobs: a small file is packed");
    return demand(after.pack, pack, UINT32_MAX, "the first packing");
  }
  const ObjectRow& former = objects_.at(before.pack);
  const bool stays = pool_of(before.pack, former) == pool_of(after.pack, pack);
  stage_.count(stays ? "jobs: a small file is rewritten" : "jobs: a small file moves");
  demand(after.pack, pack, worth(before.pack, former),
         (stays ? "the rewriting of pack " : "a move out of pack ") + std::to_string(before.pack));
}

void SafetyWatch::count_format(ObjectId id, const ObjectRow& row) {
  if (is_small_object(id) && !row.frames.empty()) stage_.count("formats: a member has frames");
  if (!row.seal.compression.is_set() || row.stands_for != 0) return;
  stage_.count("formats: a writer compresses");
  if (row.code.is_set()) stage_.count("formats: a writer compresses for a code");
  if (row.seal.framed) stage_.count("formats: a writer compresses and encrypts");
}

void SafetyWatch::rewritten(ObjectId id, const ObjectRow& before, const ObjectRow& after) {
  const ObjectId from = is_forwarder(id, before) ? before.slices.front().object : id;
  const ObjectId to = after.slices.front().object;
  if (from == to) return;
  const ObjectRow& former = from == id ? before : objects_.at(from);
  const ObjectRow& next = objects_.at(to);
  const bool is_compressed = next.seal.compression.is_set();
  if (is_compressed != former.seal.compression.is_set())
    stage_.count(is_compressed ? "formats: a move compresses" : "formats: a move expands");
  if (next.seal.cipher != Cipher::none) stage_.count("formats: a move encrypts anew");
  if (from != id) stage_.count("formats: a move replaces a successor");
  if (pool_of(from, former) == pool_of(to, next)) stage_.count("formats: a move stays in its pool");
  demand(to, next, worth(from, former), "a move into another format");
}

void SafetyWatch::moved(ObjectId id, const ObjectRow& before, const ObjectRow& after) {
  if (pool_of(id, before) != pool_of(id, after)) {
    stage_.count("jobs: an object moves" + cause_of_move());
  } else if (std::ranges::any_of(objects_, [id](auto& each) { return each.second.pack == id; })) {
    stage_.count("jobs: a pack is spread");
  } else {
    stage_.count("jobs: an object is spread");
  }
  moved_at_[id] = stage_.world.now();
  demand(id, after, worth(id, before), "a move");
  const std::vector<Process*> nodes = copies_.nodes_with(keys_of(id, after, 0).front());
  if (moved_to && !nodes.empty()) moved_to(*nodes.front());
}

// A proof that came before a loss is no fault. But no proof is older than the move.
void SafetyWatch::deleting(const Copy& copy) {
  const ObjectId id = copy.key.object;
  const Records& records = copies_.records();
  const auto home = records.live().find(id);
  if (home == records.live().end() || copy.row.bad || !records.groups().contains(copy.key.group) ||
      records.pool(copy.key.group) == pool_of(id, home->second)) {
    return;
  }
  if (copy.key.index >= blocks_of(home->second)) return;
  // Without a surplus copy, the old place is still as safe as its pool demands.
  const uint32_t needed = records.redundancy(copy.key.group).group_members();
  if (copies_.nodes_with(copy.key).size() > needed) return;
  stage_.count("jobs: a node deletes a moved block");
  demand_of_block(keys_of(id, home->second, copy.key.index), worth(copy.key), moved_at_[id],
                  "the deletion of " + to_text(copy));
}

void SafetyWatch::demand(ObjectId id, const ObjectRow& place, uint32_t had,
                         const std::string& step) {
  for (uint32_t index = 0; index < blocks_of(place); ++index) {
    demand_of_block(keys_of(id, place, index), had, {}, step);
  }
}

// A job cannot know of a copy that was lost after `since`.
void SafetyWatch::demand_of_block(const std::vector<BlockKey>& keys, uint32_t had, Duration since,
                                  const std::string& step) {
  const Redundancy redundancy = copies_.records().redundancy(keys.front().group);
  const uint32_t wanted = std::min(had, redundancy.copies_on(redundancy.nodes()));
  const uint32_t has = worth(keys.front());
  const auto is_hit = [&](const BlockKey& key) { return copies_.has_lost_copy(key, since); };
  if (has >= wanted || std::ranges::any_of(keys, is_hit) || !stage_.findings.good()) return;
  const std::string object = "object " + std::to_string(keys.front().object);
  stage_.tell("watch", object + " is less safe");
  stage_.findings.fault(step + " leaves bytes in " + object + " with the safety of " +
                        std::to_string(has) + " copies, where they had that of " +
                        std::to_string(wanted));
}

uint32_t SafetyWatch::worth(const BlockKey& key) const {
  const Redundancy redundancy = copies_.records().redundancy(key.group);
  if (!redundancy.is_coded()) return static_cast<uint32_t>(copies_.nodes_with(key).size());
  const GroupId first = key.group - copies_.records().slot(key.group);
  size_t shards = 0;
  for (GroupId group = first; group < first + redundancy.nodes(); ++group) {
    shards += copies_.nodes_with({key.object, key.index, group}).empty() ? 0 : 1;
  }
  return redundancy.copies_on(shards);
}

uint32_t SafetyWatch::worth(ObjectId id, const ObjectRow& place) const {
  uint32_t least = UINT32_MAX;
  for (uint32_t index = 0; index < blocks_of(place); ++index) {
    least = std::min(least, worth(keys_of(id, place, index).front()));
  }
  return least;
}

PoolId SafetyWatch::pool_of(ObjectId id, const ObjectRow& place) const {
  return copies_.records().pool(home_of(id, place, 0));
}

// No row tells it. So only a scenario with one cause shows that this cause works.
std::string SafetyWatch::cause_of_move() const {
  const Scenario& scenario = stage_.scenario;
  if (scenario.move_orders + scenario.move_rules + scenario.transitions != 1) return "";
  if (scenario.move_orders) return ", with orders alone";
  return scenario.move_rules ? ", with rules alone" : ", with transitions alone";
}

}  // namespace dfs::sim::everything
