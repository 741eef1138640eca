// Chooses the pools for found groups. Each comes with its pool as the nodes remember it, if they
// do.
#pragma once

#include "actors/client/assembly.h"

namespace dfs {

// A rebuild brings back only the pools that need a class of their own. The groups of the others go
// to the default pool, or to one pool for each code.
void choose_pools_of_rebuild(Assembled& assembled);

// A group that `map` lacks joins its pool if the map has that. Else it gets a new pool, such as
// "found-cold". So the former name stays free, and no new file goes there by itself.
void choose_pools_of_restore(Assembled& assembled, const ClusterMap& map);

}  // namespace dfs
