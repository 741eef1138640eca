#include "tests/sim/everything/thief.h"

#include "actors/archive/records.h"
#include "actors/replica/log/log_record.h"

namespace dfs::sim::everything {

namespace {

// A file may end with a torn record.
Result<void> rob_log(Stage& stage, const std::string& bytes, const std::string& key,
                     const std::string& path) {
  archive::Unsealer reader(key_of_archive(key));
  reader.add(bytes);
  while (true) {
    DFS_VALUE(const auto record, reader.next());
    if (!record) return {};
    if (record->head.kind != archive::RecordKind::piece) continue;
    DFS_VALUE(const LogEntries entries, decode_entries(record->bytes));
    for (const auto& entry : entries) {
      if (entry->body.find(path) == std::string::npos) continue;
      stage.findings.fault("a retired key opens entry " + std::to_string(entry->index));
    }
  }
}

}  // namespace

void rob_archives(Stage& stage) {
  const std::string directory = Cluster::storage_directory(0) + "/archive";
  for (Process* node : stage.cluster.storages()) {
    const auto disk = node->disk().copy([] { return uint64_t{0}; });
    const Result<std::vector<std::string>> names = disk->list(directory);
    if (!names) continue;
    for (const std::string& name : *names) {
      if (!name.ends_with(".log")) continue;
      const Result<std::string> bytes = read_file(*disk, directory + "/" + name);
      if (!bytes) continue;
      for (const auto& [key, path] : stage.hidden_from) (void)rob_log(stage, *bytes, key, path);
    }
  }
}

}  // namespace dfs::sim::everything
