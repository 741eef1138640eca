// What a daemon finds out on its machine for `dfsctl doctor`.
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/examination.h"

namespace dfs::cli {

Examiner examiner_of(std::vector<std::string> data_directories);

}  // namespace dfs::cli
