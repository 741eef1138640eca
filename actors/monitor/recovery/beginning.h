// How a data directory becomes that of a head: it founds a cluster, joins one, is restored, or was
// a head's before.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/monitor/cluster/head_finder.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/monitor/recovery/restorer.h"
#include "actors/replica/identity.h"

namespace dfs {

// What a fresh directory has chosen to become, kept in a file until it is that: a crash meanwhile
// leaves neither half a cluster nor a head that the others know and that does not know itself.
struct Beginning {
  bool founds = false;
  std::string cluster;
  std::string uuid;  // empty: there is no such file
  bool rebuilds = false;
  DFS_FIELDS(founds, cluster, uuid, rebuilds)
};

class HeadStart {
 public:
  // All of it outlives the HeadStart.
  struct World {
    Bus& bus;
    Disk& disk;
    Table& table;
    Calls& calls;
    HeadFinder& finder;
    const MonitorSettings& settings;
    Identity& identity;  // is filled in
    archive::Machinery machinery;
    std::function<void()> awaits_restore;  // from now on restorer() takes the requests
  };
  explicit HeadStart(World world) : world_(std::move(world)) {}

  // Ends when the head knows who it is, and may open its replica.
  Task<Result<void>> begin();
  // The cluster is there: from now on this head's log is never to begin anew.
  Task<void> forget_beginning();
  // After the flow of begin() has ended or was destroyed.
  void stop() { restorer_.reset(); }

  bool founds() const { return founds_; }                 // its cluster may have to be created yet
  bool rebuilds() const { return rebuilds_; }             // and to be rebuilt
  Restorer* restorer() const { return restorer_.get(); }  // null unless it was told to restore

 private:
  Task<Result<bool>> take_identity();
  Task<Result<void>> look_around();
  Task<Result<void>> check_cluster_is_gone(std::string gone);
  Task<Result<void>> take_place();
  Task<Result<bool>> found(Beginning unfinished);
  Task<Result<bool>> join(Beginning unfinished);
  Task<Result<bool>> restore();
  Task<Result<void>> settle(Beginning beginning, std::optional<Identity> who);

  const World world_;
  bool founds_ = false;
  bool rebuilds_ = false;
  std::unique_ptr<Restorer> restorer_;
};

}  // namespace dfs
