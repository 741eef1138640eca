// The bands of the map that a node knows.
#pragma once

#include "actors/client/band_store.h"
#include "actors/storage/membership.h"

namespace dfs::storage {

// The holders of all slots of the band that this whole group (kWholeBand) stands for. `busy`: the
// map has no such band, and the node fetches a newer one.
Result<CodedRoute> find_band(Membership& membership, GroupId whole);

// Those of its members that the sender of a block wants to write to: this node and the chain.
// `stale_map`, `busy`: the sender has another map. `too_few_nodes`: the pool needs more of them.
Result<CodedRoute> band_to_write(Membership& membership, const WriteBlock& first);

}  // namespace dfs::storage
