// The tables that a member has given up. Each is a directory below `lost`, with a checkpoint, the
// log behind it and a note. It stays until the owner of the replica has taken out what it wants.
// All calls block.
#pragma once

#include <string>
#include <vector>

#include "actors/replica/replay.h"

namespace dfs {

class LogStore;

// Sets the table aside, with the entries of `log` behind it if there is one. Durable on return, and
// it can be repeated. `home` is the directory of the log. `busy` while too many others wait.
Result<void> set_table_aside(Disk& disk, Table& table, LogStore* log, const std::string& home,
                             const TableLoss& loss);

struct LostTable {
  std::string directory;
  TableLoss loss;
};
// Those that wait.
Result<std::vector<LostTable>> lost_tables(Disk& disk, const std::string& home);
// Fills an empty table, with `scratch` as a directory for the time. The lost one does not change.
Result<void> load_lost_table(Disk& disk, const LostTable& lost, const std::string& scratch,
                             Replay& replay);
// It waits no longer. With `keeps`, its files stay for an operator.
Result<void> retire_lost_table(Disk& disk, const LostTable& lost, bool keeps);
Result<bool> keeps_lost_table(Disk& disk, const std::string& home);

}  // namespace dfs
