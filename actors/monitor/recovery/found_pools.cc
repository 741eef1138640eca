#include "actors/monitor/recovery/found_pools.h"

#include <algorithm>

#include "actors/monitor/cluster/numbers.h"
#include "actors/monitor/secrets/operations.h"
#include "actors/monitor/tree/tree.h"

namespace dfs {

namespace {

// Gaps above this stay open, so that the groups of later incarnations have room.
constexpr GroupId kFilledBelow = kBatchMax / 2;
// Likewise, a rebuild makes up few groups behind the last one that it has found.
constexpr GroupId kDoubledBelow = kBatchMax / 8;

Error group_refused(GroupId group, const std::string& why) {
  return Error{Code::invalid, "groups cannot be imported: group " + std::to_string(group) + why};
}

std::string pool_name_of(const FoundGroup& found) {
  if (!found.pool.name.empty()) return found.pool.name;
  return found.code.is_set() ? "code-" + found.code.text() : kDefaultPool;
}

}  // namespace

Result<void> FoundPools::begin() {
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows_));
  groups_ = cluster.map().groups.size();
  for (const PoolView& pool : cluster.map().pools) names_[pool.id] = pool.name;
  if (restores_) {
    DFS_VALUE(next_pool_, next_pool_number(rows_, cluster));
    return {};
  }
  next_pool_ = names_.empty() ? 0 : names_.rbegin()->first + 1;
  return prepare_default_pool();
}

// The number of a group says how many there must have been. All are of the default pool, until
// another one claims them.
Result<void> FoundPools::prepare_default_pool() {
  const bool has_gaps = rows_.level() >= kServersLevel;
  DFS_VALUE(PoolRow pool, rows_.require<PoolRow>(keys::pool(kDefaultPool)));
  const PoolRow before = pool;
  for (const FoundGroup& found : request_.groups) {
    const GroupId last = found.group - found.slot + found.code.slots() - 1;
    if (has_gaps && last >= kFilledBelow) continue;
    if (last >= kBatchMax) return group_refused(last, " is too high; there can be at most 4096");
    if (has_gaps && last >= kDoubledBelow) pool.groups = std::max(pool.groups, last + 1);
    while (pool.groups <= last) pool.groups *= 2;
  }
  for (GroupId group = before.groups; group < pool.groups && groups_ < kBatchMax; ++group) {
    DFS_VALUE(const auto row, rows_.get<GroupRow>(keys::group(group)));
    if (row) continue;
    rows_.put(keys::group(group), GroupRow{});
    ++groups_;
  }
  if (has_gaps && !request_.default_class.empty()) pool.disk_class = request_.default_class;
  if (!same(pool, before)) rows_.put(keys::pool(kDefaultPool), std::move(pool));
  return {};
}

Result<PoolRow> FoundPools::place(const FoundGroup& asked) {
  FoundGroup found = asked;
  if (rows_.level() < kServersLevel) found.pool = {};
  const std::string name = pool_name_of(found);
  DFS_VALUE(const auto own, rows_.get<GroupRow>(keys::group(found.group)));
  if (own && (restores_ || own->used || name == kDefaultPool)) {
    DFS_VALUE(PoolRow pool, rows_.require<PoolRow>(keys::pool(names_[own->pool])));
    if (pool.code == found.code && own->slot == found.slot) return pool;
    return group_refused(found.group, " has two shapes");
  }
  DFS_CHECK(check_band_is_free(found));
  DFS_VALUE(PoolRow pool, pool_named(name, found));
  for (uint32_t slot = 0; slot < found.code.slots(); ++slot) {
    const std::string key = keys::group(found.group - found.slot + slot);
    DFS_VALUE(const auto row, rows_.get<GroupRow>(key));
    groups_ += row ? 0 : 1;
    GroupRow group = row.value_or(GroupRow());
    group.pool = pool.id;
    group.slot = slot;
    group.used = found.code.is_set();
    rows_.put(key, std::move(group));
  }
  // In a rebuild, the count of the default pool says where its numbers without a gap end.
  if (restores_ || name != kDefaultPool) ++pool.groups;
  rows_.put(keys::pool(name), pool);
  return pool;
}

// A restored table may have planned uploads into any of its groups. A rebuild has only made them
// up.
Result<void> FoundPools::check_band_is_free(const FoundGroup& found) {
  size_t lacking = 0;
  for (uint32_t slot = 0; slot < found.code.slots(); ++slot) {
    const GroupId id = found.group - found.slot + slot;
    DFS_VALUE(const auto row, rows_.get<GroupRow>(keys::group(id)));
    if (row && (restores_ || row->used)) return group_refused(id, " has two shapes");
    if (!row && rows_.level() < kServersLevel) return group_refused(id, " does not exist");
    lacking += row ? 0 : 1;
  }
  if (groups_ + lacking <= kBatchMax) return {};
  return group_refused(found.group, " has no room; there can be at most 4096");
}

Result<PoolRow> FoundPools::pool_named(const std::string& name, const FoundGroup& found) {
  DFS_VALUE(const auto known, rows_.get<PoolRow>(keys::pool(name)));
  if (known && known->code == found.code) return *known;
  if (known) return group_refused(found.group, " has another code than the pool " + shown(name));
  PoolRow pool{found.code.parity + 1, found.code.parity, 0, next_pool_++, 0, found.code};
  names_[pool.id] = name;
  if (found.pool.name.empty()) return pool;
  if (!found.code.is_set()) pool.replicas = std::min<uint32_t>(found.pool.replicas, kReplicasMax);
  pool.min_copies = std::min(found.pool.min_copies, pool.replicas);
  pool.disk_class = found.pool.disk_class;
  if (rows_.level() >= kFencingLevel) {
    pool.frames = found.pool.frames || found.pool.compress;
    pool.compress = found.pool.compress;
  }
  if (found.pool.encrypted && request_.kept.id != 0 && !std::exchange(has_used_key_, true)) {
    pool.key = request_.kept.id;
    add_pool_key(rows_, request_.kept, pool.id);
  }
  return pool;
}

}  // namespace dfs
