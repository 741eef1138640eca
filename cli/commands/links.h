// Symbolic links in the cluster.
#pragma once

#include <string>

#include "cli/commands.h"

namespace dfs::cli {

// Where the remote `path` leads when all links are followed; what is missing stays as it is.
Result<std::string> real_path(Context& context, const std::string& path);

}  // namespace dfs::cli
