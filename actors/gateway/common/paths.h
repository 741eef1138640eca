// Paths of the cluster as text.
#pragma once

#include <string>

namespace dfs::gateway {

std::string path_in(const std::string& directory, const std::string& name);
// "/x" of "/x/a"; "/" of the top.
std::string parent_of(const std::string& path);
// Whether `path` is `directory` or below it.
bool is_within(const std::string& path, const std::string& directory);
// "a" of "/x/a"; "/" of the top.
std::string name_in(const std::string& path);

}  // namespace dfs::gateway
