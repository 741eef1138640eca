// What work in the background is for, how it is, and what to do about it, in sentences. Pure.
#pragma once

#include <string>
#include <vector>

#include "messages/tasks.h"

namespace dfs::cli {

// Whether the cluster has tasks of this name: "repair", "drain/7".
bool is_task(const std::string& id);

// `task` is null when there is none of that name now.
std::vector<std::string> explain_task(const std::string& id, const TaskView* task);

}  // namespace dfs::cli
