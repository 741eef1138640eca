#include "actors/replica/lost_tables.h"

#include <algorithm>

#include "actors/replica/log/log_record.h"
#include "actors/replica/log/log_store.h"

namespace dfs {

namespace {

constexpr const char* kLostFolder = "/lost";
constexpr const char* kCheckpointFolder = "/table";
constexpr const char* kNoteFile = "/note";
constexpr const char* kUnfinished = ".part";
constexpr const char* kKept = ".kept";
constexpr size_t kWaitingTablesMax = 4;
constexpr size_t kLostPieceBytes = 1 << 20;

std::string piece_path(const std::string& directory, LogIndex first) {
  return directory + "/" + std::to_string(first) + ".log";
}

Result<std::vector<std::string>> lost_names(Disk& disk, const std::string& home) {
  DFS_VALUE(const bool has_any, disk.exists(home + kLostFolder));
  return has_any ? disk.list(home + kLostFolder) : std::vector<std::string>();
}

Result<void> sync_checkpoint(Disk& disk, const std::string& directory) {
  DFS_VALUE(const std::vector<std::string> names, disk.list(directory));
  for (const std::string& name : names) {
    DFS_VALUE(const auto file, disk.open(directory + "/" + name, {}));
    DFS_CHECK(file->sync());
  }
  return disk.sync_directory(directory);
}

Result<void> write_log_after(Disk& disk, LogStore& log, const AppliedRow& table,
                             const std::string& directory) {
  if (table.index < log.base()) return {};
  for (LogIndex next = table.index + 1; next <= log.last();) {
    DFS_VALUE(const LogEntries entries, log.read(next, kLostPieceBytes));
    DFS_CHECK(write_file_atomically(disk, piece_path(directory, next), encode_entries(entries)));
    next = entries.back()->index + 1;
  }
  return {};
}

}  // namespace

Result<void> set_table_aside(Disk& disk, Table& table, LogStore* log, const std::string& home,
                             const TableLoss& loss) {
  DFS_VALUE(const auto row, table.get(kAppliedKey));
  if (!row) return {};
  DFS_VALUE(const AppliedRow applied, decode<AppliedRow>(*row));
  const std::string folder = home + kLostFolder;
  const std::string directory =
      folder + "/" + std::to_string(applied.index) + "-" + std::to_string(applied.hash);
  DFS_VALUE(const bool is_there, disk.exists(directory));
  if (is_there) return disk.sync_directory(folder);
  DFS_VALUE(const std::vector<LostTable> waiting, lost_tables(disk, home));
  if (waiting.size() >= kWaitingTablesMax) {
    return {Code::busy, "the files of other tables in " + folder + " still wait for their rescue"};
  }
  const std::string part = folder + "/new" + kUnfinished;
  DFS_CHECK(disk.remove_tree(part));
  DFS_CHECK(disk.make_directories(part));
  DFS_CHECK(table.checkpoint(disk, part + kCheckpointFolder, kAppliedKey));
  DFS_CHECK(sync_checkpoint(disk, part + kCheckpointFolder));
  if (log != nullptr) DFS_CHECK(write_log_after(disk, *log, applied, part));
  DFS_CHECK(write_file_atomically(disk, part + kNoteFile, encode(loss)));
  DFS_CHECK(disk.rename(part, directory));
  return disk.sync_directory(folder);
}

Result<std::vector<LostTable>> lost_tables(Disk& disk, const std::string& home) {
  DFS_VALUE(const std::vector<std::string> names, lost_names(disk, home));
  std::vector<LostTable> all;
  for (const std::string& name : names) {
    if (name.contains('.')) continue;
    LostTable& lost = all.emplace_back(home + kLostFolder + "/" + name);
    DFS_VALUE(const std::string note, read_file(disk, lost.directory + kNoteFile));
    DFS_VALUE(lost.loss, decode<TableLoss>(note));
  }
  return all;
}

// A restore uses its checkpoint up, so it gets a copy.
Result<void> load_lost_table(Disk& disk, const LostTable& lost, const std::string& scratch,
                             Replay& replay) {
  const std::string checkpoint = lost.directory + kCheckpointFolder;
  DFS_VALUE(const std::vector<std::string> names, disk.list(checkpoint));
  DFS_CHECK(disk.make_directories(scratch));
  for (const std::string& name : names) {
    DFS_CHECK(copy_on_disk(disk, checkpoint + "/" + name, scratch + "/" + name));
  }
  DFS_CHECK(replay.table().restore(disk, scratch));
  DFS_CHECK(replay.load());
  while (true) {
    const Result<std::string> piece =
        read_file(disk, piece_path(lost.directory, replay.applied().index + 1), SIZE_MAX);
    if (piece.code() == Code::not_found) return {};
    DFS_VALUE(const LogEntries entries, piece ? decode_entries(*piece) : piece.error());
    DFS_CHECK(replay.apply(entries));
  }
}

Result<void> retire_lost_table(Disk& disk, const LostTable& lost, bool keeps) {
  const std::string folder = lost.directory.substr(0, lost.directory.rfind('/'));
  const std::string target = keeps ? lost.directory + kKept : folder + "/old" + kUnfinished;
  DFS_CHECK(disk.remove_tree(target));
  DFS_CHECK(disk.rename(lost.directory, target));
  DFS_CHECK(disk.sync_directory(folder));
  return keeps ? Result<void>() : disk.remove_tree(target);
}

Result<bool> keeps_lost_table(Disk& disk, const std::string& home) {
  DFS_VALUE(const std::vector<std::string> names, lost_names(disk, home));
  return std::ranges::any_of(names, [](const std::string& name) { return name.ends_with(kKept); });
}

}  // namespace dfs
