// The parts that a put, a get and a sync have in common, for one direction.
#pragma once

#include "actors/client/trees/cluster_target.h"
#include "actors/client/trees/local/local_target.h"
#include "actors/client/trees/local/mover.h"
#include "actors/client/trees/local/sides.h"

namespace dfs::trees {

struct Route {
  // `is_up`: from this machine to the cluster.
  Route(Job& its_job, const Places& roots, const TransferOrder& its_order, bool is_up,
        bool for_sync = false)
      : job(its_job),
        order(its_order),
        up(is_up),
        attributes(job, order.attributes),
        here(job, attributes, roots.local, for_sync),
        there(job, order.attributes, roots.remote, order.transfer.at),
        files(job, attributes, order),
        local_target(job, attributes),
        cluster_target(job, order.transfer.lock) {}

  Side& source() { return up ? static_cast<Side&>(here) : there; }
  Side& destination() { return up ? static_cast<Side&>(there) : here; }
  Target& target() { return up ? static_cast<Target&>(cluster_target) : local_target; }
  const std::string& target_of(const Places& file) const { return up ? file.remote : file.local; }
  Places places_of(const std::string& relative) const {
    return {here.path_of(relative), there.path_of(relative)};
  }
  Task<void> move(std::vector<Move> moves, bool in_tree) {
    Mover mover(job, files, order.transfer, up);
    DFS_AWAIT(mover.run(std::move(moves), in_tree));
  }

  Job& job;
  const TransferOrder& order;
  const bool up;
  AttributeBridge attributes;
  LocalSide here;
  ClusterSide there;
  FileTransfers files;
  LocalTarget local_target;
  ClusterTarget cluster_target;
};

}  // namespace dfs::trees
