// Paths of the cluster as text.
#pragma once

#include <string>

#include "actors/client/paths.h"

namespace dfs::gateway {

// Whether `path` is `directory` or below it.
bool is_within(const std::string& path, const std::string& directory);
// "a" of "/x/a"; "/" of the top.
std::string name_in(const std::string& path);

}  // namespace dfs::gateway
