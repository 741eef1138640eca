// Why groups and nodes are as they are, in sentences. Pure: from the cluster map alone.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "messages/cluster.h"
#include "messages/doors/leases.h"

namespace dfs::cli {

struct Reason {
  // For a program: "few-copies", "short", "same-host", "same-rack", "lacking", "leaving", "lease".
  std::string what;
  GroupId group = 0;
  std::vector<NodeId> nodes;
  std::string text;
};

// What is not as it should be with a group, and why; nothing when all is well.
std::vector<Reason> explain_group(const ClusterMap& map, const GroupView& group);

// The same for all groups that `node` takes part in, or that are among `groups`.
std::vector<Reason> explain_groups(const ClusterMap& map, const std::set<GroupId>& groups);
std::vector<Reason> explain_node(const ClusterMap& map, NodeId node);

// "a write lease on /build". `path` is empty if only the inode is known.
std::string describe_lease(const std::string& kind, const std::string& path, Ino ino);
// Who holds it, and what that means for other clients.
Reason explain_lease(const LeaseView& lease);

// For people: one line for all groups of which the same is to be said.
std::vector<std::string> lines_of(const std::vector<Reason>& reasons);

}  // namespace dfs::cli
