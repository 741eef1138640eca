#include "actors/monitor/tallies/savings.h"

#include <algorithm>
#include <map>

#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

namespace {

using SavingsByKey = std::map<std::string, SavingsRow>;

// The index of a large object may take more than its few compressed frames save.
uint64_t saved_by_compression(const ObjectRow& object) {
  const Compression& own = object.seal.compression;
  if (!own.is_set()) return saved_by_frames(object.size, object.frames);
  return own.plain_bytes - std::min(own.bytes, own.plain_bytes);
}

// A group may pass to another pool (vault/shapes.h), and its objects with it.
Result<void> add_savings_of_object(SavingsByKey& sums, const std::string& row, int sign) {
  DFS_VALUE(const ObjectRow object, decode<ObjectRow>(row));
  const auto saved = static_cast<int64_t>(saved_by_compression(object));
  if (object.state != ObjectState::live || object.groups.empty() || saved == 0) return {};
  sums[keys::numbered(keys::kGroupSavings, object.groups.front())].add(
      {static_cast<int64_t>(object.size), saved}, sign);
  return {};
}

Result<void> add_savings_of_pack(SavingsByKey& sums, const std::string& row, int sign) {
  DFS_VALUE(const PackRow pack, decode<PackRow>(row));
  if (pack.saved_bytes == 0) return {};
  sums[keys::numbered(keys::kPackSavings, pack.pool)].add(
      {static_cast<int64_t>(pack.live_bytes), static_cast<int64_t>(pack.saved_bytes)}, sign);
  return {};
}

}  // namespace

Result<void> count_savings(PendingRows& rows) {
  SavingsByKey changes;
  Result<void> counted;
  const auto note = [&](auto add, auto& before, auto& now) {
    if (before && counted) counted = add(changes, *before, -1);
    if (now && counted) counted = add(changes, *now, 1);
  };
  rows.visit_changes(keys::kObject, [&](auto& key, auto& before, auto& now) {
    const ObjectId id = read_u64(key, 1);
    if (!is_small_object(id) && !is_index(id)) note(add_savings_of_object, before, now);
  });
  rows.visit_changes(keys::kPacks[0], [&](auto& key, auto& before, auto& now) {
    if (key.starts_with(keys::kPacks)) note(add_savings_of_pack, before, now);
  });
  DFS_CHECK(counted);
  for (auto& [key, sum] : changes) {
    if (sum == SavingsRow()) continue;
    DFS_VALUE(const auto before, rows.get<SavingsRow>(key));
    if (before) sum.add(*before);
    sum == SavingsRow() ? rows.erase(key) : rows.put(key, sum);
  }
  return {};
}

Result<std::vector<PoolSavings>> savings_of_pools(Rows& rows, const ClusterView& cluster) {
  std::map<uint64_t, SavingsRow> by_pool;
  Result<SavingsRow> row = SavingsRow();
  DFS_CHECK(rows.scan(keys::kSavings, after_prefix(keys::kSavings), [&](auto key, auto value) {
    row = decode<SavingsRow>(value);
    if (!row) return false;
    const uint64_t number = read_u64(key, key.size() - sizeof(uint64_t));
    if (key.starts_with(keys::kPackSavings)) {
      by_pool[number].add(*row);
    } else if (const auto* group = find_group(cluster.map().groups, static_cast<GroupId>(number))) {
      by_pool[group->pool].add(*row);
    }
    return true;
  }));
  DFS_CHECK(row);
  std::vector<PoolSavings> all;
  for (const PoolView& pool : cluster.map().pools) {
    const SavingsRow& sum = by_pool[pool.id];
    if (sum.saved <= 0) continue;
    all.push_back({pool.name, static_cast<uint64_t>(sum.stored), static_cast<uint64_t>(sum.saved)});
  }
  return all;
}

Result<FileMeasure> measure_file(Rows& rows, std::vector<Slice> slices) {
  FileMeasure measure;
  for (size_t i = 0; i < slices.size(); ++i) {
    if (slices.size() > kMeasuredSlicesMax) return FileMeasure();
    const Slice slice = slices[i];
    DFS_VALUE(auto object, rows.get<ObjectRow>(keys::object(slice.object)));
    if (object && is_forwarder(slice.object, *object)) {
      DFS_VALUE(object, rows.get<ObjectRow>(keys::object(object->slices.front().object)));
    }
    if (!object) continue;  // a former version may have lost its content
    slices.insert(slices.end(), object->slices.begin(), object->slices.end());
    if (slices.size() == 1 && object->block_bytes != 0) {
      measure.block_bytes = object->block_bytes;
      measure.blocks = (object->size + object->block_bytes - 1) / object->block_bytes;
    }
    if (const uint64_t saved = saved_by_compression(*object); saved != 0) {
      const double share = static_cast<double>(slice.length) /
                           static_cast<double>(object->seal.content_size(object->size));
      measure.saved_bytes += static_cast<uint64_t>(share * static_cast<double>(saved));
    }
  }
  return measure;
}

}  // namespace dfs
