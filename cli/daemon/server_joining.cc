#include "cli/daemon/server_joining.h"

#include <algorithm>
#include <thread>

#include "cli/local/broker_doors.h"
#include "cli/local/introduction.h"

namespace dfs::cli {

namespace {

constexpr Duration kInvitationChecked = std::chrono::seconds(20);
constexpr Duration kHeadAccepts = std::chrono::seconds(3);

}  // namespace

// An invitation has all addresses of a server, and the cluster announces one of them. If this
// machine reaches only another one, it asks the server to announce that.
Result<ClusterCard> find_heads(const Invitation& invitation) {
  const ClusterCard known{invitation.brokers, invitation.cluster_keys};
  DescribeCluster request{invitation.token, true};
  DFS_VALUE(ClusterCard card, describe_cluster(known, request, kInvitationChecked));
  if (any_accepts(card.brokers, kHeadAccepts)) return card;

  const std::vector<std::string> closed = closed_doors(known.brokers, kHeadAccepts);
  for (const std::string& alias : known.brokers) {
    if (std::ranges::contains(closed, alias)) continue;
    request.reached_at = alias;
    for (const Instant end = steady_now() + kInvitationChecked; steady_now() < end;) {
      const Result<ClusterCard> now =
          describe_cluster({{alias}, known.cluster_keys}, request, kHeadAccepts);
      if (now && any_accepts(now->brokers, kHeadAccepts)) return now;
      std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
  }
  return Error{
      Code::unavailable,
      "this machine reaches the cluster, but not the address that the cluster announces, " +
          card.brokers.front() +
          "; connect it to that network, or give the other servers --advertise"};
}

}  // namespace dfs::cli
