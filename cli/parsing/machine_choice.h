// Which node or head the name of a machine means.
#pragma once

#include "messages/cluster/machine_names.h"

namespace dfs::cli {

enum class WantedRole {
  node,
  any_node,  // the command is about the whole machine
  head,
};

// `usage`: no machine has this name, or it has no such role, or several.
Result<uint64_t> number_on_machine(const MachineList& machines, const std::string& name,
                                   WantedRole wanted);

}  // namespace dfs::cli
