#include "actors/client/paths.h"

#include <algorithm>

#include "messages/namespace.h"

namespace dfs {

std::string base_name(std::string_view path) {
  while (path.ends_with("/")) path.remove_suffix(1);
  const size_t slash = path.rfind('/');
  return std::string(slash == std::string_view::npos ? path : path.substr(slash + 1));
}

std::string parent_path(std::string_view path) {
  const size_t slash = path.rfind('/');
  return slash == std::string_view::npos || slash == 0 ? "/" : std::string(path.substr(0, slash));
}

std::string join_path(std::string_view directory, std::string_view name) {
  std::string path(directory);
  if (!path.ends_with("/")) path += '/';
  return path.append(name);
}

std::string partial_path(const std::string& path, const std::string& id) {
  const std::string ending = "." + id + std::string(kPartialSuffix);
  const std::string name = base_name(path);
  size_t kept = std::min(name.size(), kNameBytesMax - ending.size());
  while (kept > 0 && kept < name.size() && (name[kept] & 0xc0) == 0x80) --kept;  // whole characters
  return join_path(parent_path(path), name.substr(0, kept) + ending);
}

}  // namespace dfs
