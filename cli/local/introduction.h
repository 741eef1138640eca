// The first questions of a machine to a cluster that it does not know yet. They block.
#pragma once

#include <string>

#include "broker/bus.h"
#include "messages/cluster/servers.h"
#include "messages/crypto/invitation.h"

namespace dfs::cli {

// Reads an invitation, or @FILE with one. `usage`.
Result<Invitation> read_invitation(const std::string& text);

// Asks the machine of this broker for the key of its cluster. The connection is plain, so the user
// must check the fingerprint of the key.
Result<ClusterCard> ask_greeter(const std::string& broker, Duration deadline);

// Asks the cluster itself, which must prove one of the keys in `known`. Without keys the connection
// is plain.
Result<ClusterCard> describe_cluster(const ClusterCard& known, const DescribeCluster& request,
                                     Duration deadline);

}  // namespace dfs::cli
