// Shows bands as groups with copies to a client that knows no codes, and translates its commits
// back (codes.md). The log and the rows never have such a group.
#pragma once

#include <string>

#include "actors/monitor/rows/cluster_view.h"
#include "messages/doors/slices.h"

namespace dfs {

// Call these after the grants are made. They leave objects without a code alone. They fail with
// `unsupported` while a head or a node is too old.
Result<void> show_whole_blocks(const ClusterView& cluster, const std::string& path,
                               OpenFileReply& file);
Result<void> show_whole_blocks(const ClusterView& cluster, SliceList& list);

// In such a plan, `replicas` and `min_copies` count nodes.
void plan_whole_blocks(PlanFileReply& plan);

Error needs_shard_writer(const PoolView& pool);

bool has_whole_bands(const Layout& layout);
// Makes the commit that a writer of shards would have sent. `conflict`: the layout is of two pools.
Result<void> name_shards(const ClusterView& cluster, Layout& layout,
                         std::vector<GroupWrites>& writes, uint32_t& copies);

}  // namespace dfs
