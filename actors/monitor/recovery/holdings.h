// The answers to the questions of messages/cluster/holdings.h.
#pragma once

#include <string_view>

#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/rows/cluster_view.h"
#include "messages/cluster/holdings.h"

namespace dfs {

// `last`: the last entry that the table has seen.
Result<FormerList> list_former(Rows& rows, LogIndex last, const ListFormer& request);
// These two add the number of rows that they read to `reads`. The first serves ListFormer::named.
Result<FormerList> name_former(Rows& rows, LogIndex last, const std::string& row, size_t& reads);
// It needs no index of names. The path of the root is empty.
Result<std::string> search_path_of(Rows& rows, LogIndex last, Ino ino, size_t& reads);
Result<bool> is_in_removed_tree(Rows& rows, Ino directory);
// Whether a snapshot still keeps the content of this FormerFile::row.
Result<bool> is_kept_by_snapshot(Rows& rows, Pins& pins, const std::string& row);

// `secret` is that of the archive.
Result<ObjectFactsList> describe_objects(Rows& rows, const ClusterView& cluster,
                                         std::string_view secret, const DescribeObjects& request);

}  // namespace dfs
