#include "cli/kube/servers/shrink.h"

#include <algorithm>

#include "actors/volumes/departure.h"
#include "broker/log.h"
#include "cli/kube/servers/founding.h"

namespace dfs::kube {

namespace {

constexpr Duration kDrainLasts = std::chrono::hours(24 * 7);  // helm has its own, shorter limit

}  // namespace

Result<void> shrink_release(const Release& release, uint32_t servers, const std::string& selector) {
  if (servers < kHeadPods) return {Code::usage, "a cluster needs 3 servers or more"};
  DFS_VALUE(const Api api, Api::of_this_pod());
  DFS_VALUE(std::vector<std::string> claims, api.claims(selector));
  std::erase_if(claims, [&](const std::string& claim) {
    return release.number_of_claim(claim).value_or(0) < servers;
  });
  if (claims.empty()) return {};
  DFS_VALUE(const Credentials admin, admin_credentials(api, release));
  DFS_VALUE(SessionSettings settings, session_settings(admin));
  Session session(std::move(settings));
  // A node with another address may have its blocks on one of these claims.
  const Result<ClusterMap> map =
      session.run<ClusterMap>([](Client& client) { return client.map(); });
  if (!map) {
    return {map.code(), "the claims " + with_commas(claims) +
                            " may have blocks, and the cluster "
                            "must run to move them; keep the former number of servers (" +
                            map.error().text + ")"};
  }
  const auto is_own = [&](const NodeView& node) {
    return release.number_of_endpoint(node.endpoint).has_value();
  };
  if (const auto other = std::ranges::find_if_not(map->nodes, is_own); other != map->nodes.end()) {
    return {Code::conflict, "storage/" + std::to_string(other->node) +
                                " has no address of this release, so the chart cannot tell whose "
                                "disk it uses; remove the nodes and their claims yourself"};
  }
  log_event(Level::info, "shrink", "the nodes of the further servers are being drained",
            {{"claims", with_commas(claims)}});
  const auto leaves = [&](const NodeView& node) {
    return release.number_of_endpoint(node.endpoint).value_or(0) >= servers;
  };
  DFS_CHECK(session.run<void>(
      [&](Client& client) { return volumes::retire_nodes(client, leaves, kDrainLasts); }));
  for (const std::string& claim : claims) {
    const Result<void> deleted = api.delete_claim(claim);
    if (!deleted && deleted.code() != Code::not_found) return deleted;
  }
  return {};
}

}  // namespace dfs::kube
