#include "actors/gateway/common/paths.h"

#include <algorithm>

namespace dfs::gateway {

std::string name_in(const std::string& path) {
  return path == "/" ? path : path.substr(path.rfind('/') + 1);
}

std::string parent_of(const std::string& path) {
  return path.substr(0, std::max<size_t>(path.rfind('/'), 1));
}

bool is_within(const std::string& path, const std::string& directory) {
  return path == directory || path.starts_with(path_in(directory, ""));
}

std::string path_in(const std::string& directory, const std::string& name) {
  return (directory == "/" ? "" : directory) + "/" + name;
}

}  // namespace dfs::gateway
