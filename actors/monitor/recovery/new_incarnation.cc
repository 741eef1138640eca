#include "actors/monitor/recovery/new_incarnation.h"

#include "actors/lock/commands.h"
#include "actors/monitor/recovery/incarnations.h"
#include "actors/monitor/rows/commands.h"
#include "actors/replica/log/log_files.h"
#include "actors/replica/log/log_store.h"
#include "actors/replica/members_copy.h"

namespace dfs {

namespace {

// The old log may be damaged, and the table has all of it that counts.
Result<void> begin_log(Disk& disk, const LogStoreSettings& settings, const AppliedRow& after) {
  DFS_VALUE(const std::vector<std::string> names, disk.list(settings.directory));
  for (const std::string& name : names) {
    const bool of_log = name.ends_with(kSegmentSuffix) &&
                        name.find_first_not_of("0123456789abcdef") == name.find('.');
    const bool of_head = "/" + name == kHardStateName || name == "beginning";
    if (of_log || of_head) DFS_CHECK(disk.remove(settings.directory + "/" + name));
  }
  DFS_CHECK(remove_members_copy(disk, settings.directory));
  DFS_CHECK(disk.sync_directory(settings.directory));
  DFS_VALUE(const std::unique_ptr<LogStore> log, LogStore::open(disk, settings));
  DFS_CHECK(log->save_state({after.term, 0}));
  return log->restart_after(after.index, after.term);
}

}  // namespace

Result<Identity> begin_incarnation(NewIncarnation next, Replay& replay, Disk& disk,
                                   const ReplicaSettings& settings) {
  const AppliedRow restored = replay.applied();
  LogEntry entry;
  entry.index = first_number_of(next.number, restored.index) - 1;
  entry.term = first_number_of(next.number, restored.term);
  entry.time_ms = restored.time_ms;
  const Impose impose{replay, entry};
  const auto left_out = [&] { return entry.index - restored.index; };
  DFS_VALUE(ChangeMembers members, replay.members());
  next.head.id = ++members.last_id;
  members.members = {next.head};
  DFS_CHECK(impose(BeginRestore{next.number, left_out(), next.last_node}));
  DFS_CHECK(impose(lock::RenumberUsers{left_out(), next.number - next.restored, next.cluster}));
  if (next.go_on) DFS_CHECK(next.go_on(impose));
  DFS_CHECK(impose(members));
  Batch trusted;
  trusted.erase(std::string(kGivenUpKey));
  DFS_CHECK(replay.table().write(trusted));
  DFS_CHECK(replay.table().flush());
  DFS_CHECK(
      begin_log(disk, {settings.directory, settings.segment_bytes, next.salt}, replay.applied()));
  const Identity identity{next.cluster, next.head.id, next.head.uuid, next.number};
  DFS_CHECK(replace_identity(disk, settings.directory, identity));
  return identity;
}

}  // namespace dfs
