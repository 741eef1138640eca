// Patterns of remote paths, looked up in the namespace.
#pragma once

#include <set>
#include <string>

#include "actors/client/trees/tree_walk.h"

namespace dfs::trees {

// The paths that match the absolute `pattern`. Lists only what can hold a match: of
// "/logs/2026-*/a" it is "/logs" from "2026-" on. A directory that is not there has no matches;
// fails as the lister does otherwise. A pattern that ends with '/' is of directories. Names below a
// `**` are looked for everywhere.
Task<Result<std::set<std::string>>> expand_pattern(TaskScope& scope, Lister lister,
                                                   std::string pattern);

}  // namespace dfs::trees
