// A mount runs for months. Meanwhile an upgrade may remove a library, or a mount may hide it. So a
// worker loads at its start what other programs load at the first use.
#pragma once

#include <string>
#include <vector>

namespace dfs::cli {

// Without OpenSSL it ends the process with status 127, as the loader would.
void load_all_libraries();
// The files of all that it loads, and of the loader.
std::vector<std::string> all_libraries();

}  // namespace dfs::cli
