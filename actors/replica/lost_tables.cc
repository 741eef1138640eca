#include "actors/replica/lost_tables.h"

#include <algorithm>

#include "actors/replica/log/log_record.h"
#include "actors/replica/log/log_store.h"

namespace dfs {

namespace {

constexpr const char* kLostFolder = "/lost";
constexpr const char* kCheckpointFolder = "/table";
// A directory without one of these two is the rest of a crash.
constexpr const char* kNoteFile = "/note";
constexpr const char* kKeptFile = "/kept";
constexpr size_t kWaitingTablesMax = 4;
constexpr size_t kLostPieceBytes = 1 << 20;

std::string piece_path(const std::string& directory, LogIndex first) {
  return directory + "/" + std::to_string(first) + ".log";
}

struct LostDirectories {
  std::vector<std::string> waiting, kept, rests;
};

Result<LostDirectories> lost_directories(Disk& disk, const std::string& home) {
  LostDirectories all;
  DFS_VALUE(const bool has_any, disk.exists(home + kLostFolder));
  if (!has_any) return all;
  DFS_VALUE(const std::vector<std::string> names, disk.list(home + kLostFolder));
  for (const std::string& name : names) {
    const std::string directory = home + kLostFolder + "/" + name;
    DFS_VALUE(const bool waits, disk.exists(directory + kNoteFile));
    DFS_VALUE(const bool is_kept, disk.exists(directory + kKeptFile));
    (waits ? all.waiting : is_kept ? all.kept : all.rests).push_back(directory);
  }
  return all;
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
  DFS_VALUE(const AppliedRow applied, row ? decode<AppliedRow>(*row) : AppliedRow());
  const LogIndex last = std::max(applied.index, log != nullptr ? log->last() : 0);
  if (last == 0) return {};
  const std::string folder = home + kLostFolder;
  const std::string directory =
      folder + "/" + std::to_string(last) + "-" + std::to_string(applied.hash);
  DFS_VALUE(const LostDirectories all, lost_directories(disk, home));
  if (std::ranges::contains(all.waiting, directory) || std::ranges::contains(all.kept, directory))
    return disk.sync_directory(directory);
  if (all.waiting.size() >= kWaitingTablesMax) {
    return {Code::busy, "the files of other tables in " + folder + " still wait for their rescue"};
  }
  for (const std::string& rest : all.rests) DFS_CHECK(disk.remove_tree(rest));
  DFS_CHECK(disk.make_directories(directory));
  DFS_CHECK(table.checkpoint(disk, directory + kCheckpointFolder, kAppliedKey));
  DFS_CHECK(sync_checkpoint(disk, directory + kCheckpointFolder));
  DFS_CHECK(disk.sync_directory(directory));
  if (log != nullptr) DFS_CHECK(write_log_after(disk, *log, applied, directory));
  return write_file_atomically(disk, directory + kNoteFile, encode(loss));
}

Result<std::vector<LostTable>> lost_tables(Disk& disk, const std::string& home) {
  DFS_VALUE(const LostDirectories directories, lost_directories(disk, home));
  std::vector<LostTable> all;
  for (const std::string& directory : directories.waiting) {
    LostTable& lost = all.emplace_back(directory);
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
  const std::string note = lost.directory + kNoteFile;
  DFS_CHECK(keeps ? disk.rename(note, lost.directory + kKeptFile) : disk.remove(note));
  DFS_CHECK(disk.sync_directory(lost.directory));
  return keeps ? Result<void>() : disk.remove_tree(lost.directory);
}

Result<bool> keeps_lost_table(Disk& disk, const std::string& home) {
  DFS_VALUE(const LostDirectories all, lost_directories(disk, home));
  return !all.kept.empty();
}

}  // namespace dfs
