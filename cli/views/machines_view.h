// How machines are shown.
#pragma once

#include "cli/terminal/output.h"
#include "messages/cluster/machine_names.h"

namespace dfs::cli {

// One row per machine. Empty if there is none: the heads of an earlier version list none.
std::string machine_table(const MachineList& machines);

// Adds the columns MACHINE and ROLES, unless all of `of_rows` are null.
void add_machine_columns(TextTable& table, const std::vector<const MachineStatus*>& of_rows);

}  // namespace dfs::cli
