#include "tests/source_tree.h"

namespace dfs {

std::string in_source_tree(const std::string& path) {
  return DFS_SOURCE_DIR "/" + path;
}

}  // namespace dfs
