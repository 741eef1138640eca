// Where tests find the files of the source tree.
#pragma once

#include <string>

namespace dfs {

// Only source_tree.cc knows the place of the tree. So all clones share the compiler cache for the
// large files of tests.
std::string in_source_tree(const std::string& path);

}  // namespace dfs
