// The commands of the group `health` that are about files.
#pragma once

#include "cli/command.h"

namespace dfs::cli {

void declare_health_files(Command health);

}  // namespace dfs::cli
