#include "actors/client/recovery/lost_content.h"

#include <algorithm>
#include <optional>

#include "actors/client/transfers/node_health.h"

namespace dfs {

namespace {

constexpr uint32_t kSearchesMax = 3;
// The heads need some seconds to notice that a node is down.
constexpr Duration kSearchPause = std::chrono::seconds(5);

bool is_up(const ClusterMap& map, NodeId node) {
  const auto view = std::ranges::find(map.nodes, node, &NodeView::node);
  return view != map.nodes.end() && view->state == NodeState::up;
}

}  // namespace

Task<Result<FsckSummary>> find_lost_content(Client& client, DownNodes down,
                                            std::function<void(const FsckFinding&)> found) {
  for (uint32_t search = 1;; ++search) {
    DFS_AWAIT_VALUE(const ClusterMap map, client.map());
    const auto may_hold_blocks = [&](NodeId node) {
      return down == DownNodes::may_hold_blocks || is_up(map, node);
    };
    std::optional<NodeId> awaited;
    FsckOptions options;
    options.files_only = true;
    options.found = [&](const FsckFinding& finding) {
      if (finding.fault != FsckFault::no_copy) return;
      const auto holder = std::ranges::find_if(finding.silent, may_hold_blocks);
      if (holder == finding.silent.end()) return found(finding);
      awaited = *holder;
    };
    DFS_AWAIT_VALUE(const FsckSummary summary, client.fsck(options));
    if (!awaited) co_return summary;
    if (search == kSearchesMax) {
      co_return Error{Code::unavailable,
                      storage_address(*awaited) +
                          " does not answer, so some files cannot be checked. Run this again when "
                          "this machine reaches that node"};
    }
    DFS_AWAIT(sleep(client.bus(), kSearchPause));
  }
}

}  // namespace dfs
