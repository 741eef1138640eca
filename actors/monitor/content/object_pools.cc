#include "actors/monitor/content/object_pools.h"

#include <algorithm>

#include "actors/monitor/content/packs.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/stored_forms.h"
#include "actors/monitor/tree/tree.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

// A former version may lie below a name that is no directory any more.
Result<std::string> usual_pool_of(Rows& rows, const std::string& path) {
  const Result<std::string> name = pool_for(rows, first_missing(rows, path));
  if (name.code() == Code::io_error || name.code() == Code::corrupt) return name.error();
  return name && !name->empty() ? *name : kDefaultPool;
}

}  // namespace

Result<PoolRow> pool_like(Rows& rows, const std::string& usual, const std::string& name) {
  const std::string own = usual.empty() ? kDefaultPool : usual;
  DFS_VALUE(const auto like, rows.get<PoolRow>(keys::pool(own)));
  DFS_VALUE(const auto pool, rows.get<PoolRow>(keys::pool(name)));
  if (!pool) {
    return Error{Code::not_found,
                 "there is no pool " + shown(name) + "; dfsctl pool list shows all pools",
                 {{"pool", name}}};
  }
  if ((pool->key != 0) == (like && like->key != 0)) return *pool;
  return because(reason::kPool,
                 {Code::invalid,
                  "only one of the pools " + shown(own) + " and " + shown(name) +
                      " is encrypted, so content cannot move between them; choose another pool",
                  {{"pool", name}}});
}

Result<PoolRow> other_pool_for(Rows& rows, const std::string& path, const std::string& name) {
  DFS_VALUE(const std::string usual, usual_pool_of(rows, path));
  return pool_like(rows, usual, name);
}

void mark_placed(VersionedRows& rows, ObjectRow& row) {
  row.placed = true;
  rows.put(keys::kAnyPlaced, MarkRow());
}

void mark_moved(VersionedRows& rows, ObjectRow& row, PoolId from) {
  mark_placed(rows, row);
  if (!std::ranges::contains(row.left, from)) row.left.push_back(from);
}

Result<void> place_small_object(VersionedRows& rows, ObjectId id, ObjectRow& row, PoolId pool) {
  if (row.size != 0) {
    DFS_VALUE(WaitingRow waiting, rows.require<WaitingRow>(keys::queued(id, row)));
    rows.erase<WaitingRow>(keys::queued(id, row));
    rows.put(keys::waiting(pool, id), StoredWaitingRow::of(std::move(waiting.entry)));
    DFS_CHECK(count_waiting(rows, row, false));
    row.pool = pool;
    row.resident = false;
    DFS_CHECK(count_waiting(rows, row, true));
  }
  row.pool = pool;
  mark_placed(rows, row);
  return {};
}

Result<std::string> ChosenPools::of(const InodeRow& file, const std::string& path) {
  if (file.slices.empty()) return std::string();
  if (!any_) {
    DFS_VALUE(const auto mark, rows_.get<MarkRow>(keys::kAnyPlaced));
    any_ = mark.has_value();
  }
  if (!*any_) return std::string();
  ObjectId id = file.slices.back().object;
  DFS_VALUE(ObjectRow row, rows_.require<ObjectRow>(keys::object(id)));
  while (!row.slices.empty()) {
    id = row.slices.back().object;
    DFS_VALUE(row, rows_.require<ObjectRow>(keys::object(id)));
  }
  if (!row.placed) return std::string();
  DFS_VALUE(const auto pool, pool_of_object(rows_, id, row));
  DFS_VALUE(const std::string name, name_of(pool.value_or(0)));
  return unless_usual(name, path);
}

Result<std::string> ChosenPools::unless_usual(const std::string& pool, const std::string& path) {
  if (pool.empty()) return pool;
  std::string& usual = usual_[path.substr(0, path.rfind('/'))];
  if (usual.empty()) {
    DFS_VALUE(usual, usual_pool_of(rows_, path));
  }
  return pool == usual ? std::string() : pool;
}

Result<std::string> ChosenPools::name_of(PoolId pool) {
  if (!names_.empty()) return names_[pool];
  const std::string prefix(1, keys::kPool);
  DFS_CHECK(rows_.scan(prefix, after_prefix(prefix), [&](std::string_view key, auto value) {
    if (const Result<PoolRow> row = decode<PoolRow>(value)) names_[row->id] = key.substr(1);
    return true;
  }));
  return names_[pool];
}

}  // namespace dfs
