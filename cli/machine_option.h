// Lets a command take the name of a machine in place of the number of a node or a head.
#pragma once

#include "cli/commands.h"
#include "cli/parsing/machine_choice.h"

namespace dfs::cli {

// These declare the argument NODE or HEAD. The number has its value when the command runs.
Option add_node_argument(Command command, NodeId& node, WantedRole wanted = WantedRole::node);
Option add_head_argument(Command command, MemberId& head);

// Of "3", "storage/3" or a name. Only for a name does it ask the cluster.
Result<NodeId> node_called(Context& context, const std::string& text);

// "drain/3" for "drain/NAME". Other tasks keep their id.
Result<std::string> task_with_number(Context& context, const std::string& id);

// For an output that can do without them. Empty if no head tells them soon.
MachineList machines_if_known(Context& context);

}  // namespace dfs::cli
