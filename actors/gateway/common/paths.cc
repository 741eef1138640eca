#include "actors/gateway/common/paths.h"

namespace dfs::gateway {

std::string name_in(const std::string& path) {
  return path == "/" ? path : path.substr(path.rfind('/') + 1);
}

bool is_within(const std::string& path, const std::string& directory) {
  return path == directory || path.starts_with(join_path(directory, ""));
}

}  // namespace dfs::gateway
