#include "tests/sim/archive/checker.h"

#include "actors/archive/base.h"
#include "actors/archive/catalog.h"
#include "actors/monitor/monitor_machine.h"
#include "actors/replica/log/log_record.h"

namespace dfs::sim {

namespace {

constexpr Duration kArchiveAgeMax = std::chrono::seconds(10);

// Up to the first record that is torn.
std::vector<archive::Record> records_in(const SimDisk& disk, const std::string& directory,
                                        const archive::Catalog::File& file) {
  archive::Unsealer unsealer(key_of_archive(""));
  unsealer.add(disk.peek(directory + "/" + file.name, 0, file.bytes).value_or(""));
  std::vector<archive::Record> records;
  for (auto next = unsealer.next(); next && *next; next = unsealer.next()) {
    records.push_back(std::move(**next));
  }
  return records;
}

Result<archive::Catalog> catalog_in(SimDisk& disk, const std::string& directory) {
  std::vector<ArchiveFile> files;
  const Result<std::vector<std::string>> names = disk.list(directory);
  for (const std::string& name : names ? *names : std::vector<std::string>()) {
    DFS_VALUE(const auto file, disk.open(directory + "/" + name, {.read_only = true}));
    DFS_VALUE(const uint64_t bytes, file->size());
    files.push_back({name, bytes});
  }
  return archive::Catalog::of(files);
}

}  // namespace

ArchiveChecker::ArchiveChecker(World& world, Cluster& cluster, const CopiesChecker& copies,
                               Findings& findings)
    : world_(world), cluster_(cluster), copies_(copies), findings_(findings) {
  for (Process* monitor : cluster.monitors()) {
    monitor->table().changed = [this, before = monitor->table().changed](const Batch* batch) {
      before(batch);
      if (batch != nullptr) take(*batch);
    };
  }
}

void ArchiveChecker::take(const Batch& batch) {
  for (const auto& [key, value] : batch.changes()) {
    if (key != kAppliedKey) continue;
    const AppliedRow row = *decode<AppliedRow>(*value);
    history_.try_emplace(row.index, Applied{row.hash, world_.now()});
  }
}

// The newest base, and all pieces behind it. None of them may be out of reach.
Result<std::optional<ArchiveChecker::Loaded>> ArchiveChecker::load(Process& node) {
  const std::string directory = Cluster::storage_directory(0) + "/archive";
  const Result<archive::Catalog> catalog = catalog_in(node.disk(), directory);
  if (!catalog || catalog->bases.empty()) return std::optional<Loaded>();
  const archive::Catalog::File& base = catalog->bases.back();
  const std::vector<archive::Record> records = records_in(node.disk(), directory, base);
  if (records.empty() || records.back().head.kind != archive::RecordKind::end) {
    return Error{Code::corrupt, base.name + " is not whole"};
  }
  SimDisk scratch;
  {
    archive::BaseUnpacker unpacker(scratch, "/base");
    for (const archive::Record& record : records) DFS_CHECK(unpacker.add(record));
  }
  const auto table = std::make_shared<MemTable>();
  DFS_CHECK(table->restore(scratch, "/base"));
  const archive::Machinery machinery = machinery_of(MonitorSettings());
  Replay replay(table, machinery.make_machine, machinery.replica);
  DFS_CHECK(replay.load());
  for (const archive::Catalog::File& log : catalog->logs) {
    for (const archive::Record& piece : records_in(node.disk(), directory, log)) {
      if (piece.head.at.index <= replay.applied().index) continue;
      DFS_VALUE(const LogEntries entries, decode_entries(piece.bytes));
      DFS_CHECK(replay.apply(entries));
    }
  }
  return std::optional(Loaded{table, replay.applied()});
}

void ArchiveChecker::look(bool healthy) {
  ++looks_;
  std::optional<Loaded> newest;
  for (Process* node : cluster_.storages()) {
    if (node->disk().halted()) return;
    Result<std::optional<Loaded>> loaded = load(*node);
    const std::string whose = "the archive of " + node->name();
    if (!loaded) return findings_.fault(whose + " gives no table: " + loaded.error().text);
    if (!*loaded) continue;
    const AppliedRow state = (*loaded)->state;
    const auto known = history_.find(state.index);
    if (known == history_.end() || known->second.hash != state.hash) {
      return findings_.fault(whose + " gives a state that the heads never had, at entry " +
                             std::to_string(state.index));
    }
    if (!newest || state.index > newest->state.index) newest = std::move(*loaded);
  }
  archived_ = newest ? newest->state.index : 0;
  const auto first_lacking = history_.upper_bound(archived_);
  if (healthy && first_lacking != history_.end() &&
      world_.now() - first_lacking->second.at > kArchiveAgeMax) {
    findings_.fault("the archive lacks entry " + std::to_string(first_lacking->first) +
                    ", which is older than 10 s");
  }
  if (newest) check_blocks(*newest->table);
}

void ArchiveChecker::check_blocks(Table& table) {
  std::set<BlockKey> present;
  for (const Process* node : cluster_.storages()) {
    for (const Copy& copy : copies_.copies_of(*node)) present.insert(copy.key);
  }
  Records named;
  named.take_all(table);
  for (const auto& [id, object] : named.live()) {
    for (uint32_t index = 0; index < blocks_of(object); ++index) {
      const BlockKey key{id, index, home_of(id, object, index)};
      const auto there = std::ranges::count_if(
          keys_of(id, object, index), [&](const BlockKey& its) { return present.contains(its); });
      if (there >= std::max(object.code.data, 1u)) continue;
      return findings_.fault("the archive names block " + storage::to_string(key) +
                             ", which no node has");
    }
  }
}

}  // namespace dfs::sim
