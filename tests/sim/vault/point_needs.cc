#include "tests/sim/vault/point_needs.h"

#include <set>

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/rows/vault_rows.h"
#include "actors/table/mem_table.h"
#include "messages/encoding/crc32c.h"
#include "tests/sim/mounts/all_rows.h"
#include "tests/sim/sim_disk.h"

namespace dfs::sim {

namespace {

class Needs {
 public:
  Needs(Rows& rows, std::vector<NeededObject>& needed) : rows_(rows), needed_(needed) {}

  Result<void> add(const std::vector<Slice>& slices) {
    for (const Slice& slice : slices) DFS_CHECK(add(slice.object));
    return {};
  }

 private:
  Result<void> add(ObjectId id) {
    if (!seen_.insert(id).second) return {};
    DFS_VALUE(const ObjectRow row, rows_.require<ObjectRow>(keys::object(id)));
    if (row.pack != 0) return add(row.pack);
    if (row.groups.empty() || row.absence == Absence::lost) return add(row.slices);
    DFS_VALUE(const auto left_out, rows_.get<LeftOutRow>(keys::kVaultLeftOut));
    DFS_VALUE(const PoolId pool, meant_pool(rows_, row.groups.front()));
    if (left_out && std::ranges::count(left_out->pools, pool) > 0) return {};
    DFS_VALUE(const auto saved, rows_.get<SavedRow>(keys::saved(id)));
    NeededObject& object = needed_.emplace_back(NeededObject{row.crc32c});
    for (uint64_t chunk = 0; chunk < vault::chunks_of(row.size); ++chunk)
      object.chunks.push_back({id, chunk, saved ? saved->stamp : 0});
    return {};
  }

  Rows& rows_;
  std::vector<NeededObject>& needed_;
  std::set<ObjectId> seen_;
};

}  // namespace

Result<std::vector<NeededObject>> needed_objects(Table& table) {
  std::vector<NeededObject> needed;
  Rows rows(table);
  Needs chunks(rows, needed);
  for (const auto& [key, inode] : all_rows<InodeRow>(table, {keys::kInode})) {
    DFS_CHECK(chunks.add(inode.slices));
  }
  DFS_VALUE(const auto versions, rows.first_keys({keys::kKeyVersion}, SIZE_MAX));
  for (const std::string& key : versions) {
    DFS_VALUE(const auto value, table.get(key));
    DFS_VALUE(const RecordedVersion version, recorded_version(key, *value));
    DFS_CHECK(chunks.add(version.file.slices));
  }
  DFS_VALUE(const VaultRow vault, require_vault(rows));
  Pins pins(rows);
  DFS_CHECK(pins.load());
  for (const auto& [key, row] : all_rows<HistoryRow>(table, {keys::kHistory, keys::kInode})) {
    DFS_VALUE(const auto snapshot, pins.needed_by(key, row));
    DFS_VALUE(const InodeRow version, version_in(row));
    if (snapshot || vault.history) DFS_CHECK(chunks.add(version.slices));
  }
  return needed;
}

Result<void> try_restore(vault::Store& store, const VaultPoint& name, bool with_content) {
  vault::PointReader reader(store, [](Duration, const Error&) {});
  DFS_VALUE(const auto point, store.get_as<vault::Point>(vault::point_name(name)));
  const archive::Machinery machinery = machinery_of(MonitorSettings());
  Replay replay(std::make_shared<MemTable>(), machinery.make_machine, machinery.replica);
  SimDisk disk;
  DFS_CHECK(reader.load(point, store.secret(), replay, disk, "/base"));
  if (!with_content) return {};
  DFS_VALUE(const std::vector<NeededObject> objects, needed_objects(replay.table()));
  for (const NeededObject& object : objects) {
    uint32_t crc = 0;
    for (const vault::ChunkName& chunk : object.chunks) {
      DFS_VALUE(const auto got, reader.patiently([&] { return store.get_chunk(chunk); }));
      crc = crc32c(got.bytes.view(), crc);
    }
    if (crc != object.crc32c) return {Code::corrupt, "an object has other bytes"};
  }
  return {};
}

}  // namespace dfs::sim
