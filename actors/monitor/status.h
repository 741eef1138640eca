// What a head says of its cluster: status, health and room, and what it has heard of others.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/lock/lock.h"
#include "actors/monitor/authority.h"
#include "actors/monitor/cluster/agents.h"
#include "actors/monitor/cluster/heard_counts.h"
#include "actors/monitor/news.h"
#include "actors/monitor/recovery_guard.h"
#include "messages/agents.h"
#include "messages/cluster/space.h"
#include "messages/counts.h"
#include "messages/doors/inodes.h"

namespace dfs {

class HeadReports {
 public:
  // All of it outlives the reports.
  struct World {
    const Identity& identity;
    const Instant& started;
    const Authority& authority;
    const RecoveryGuard& guard;
    const std::unique_ptr<Lock>& lock;  // may be null
    const TreeLeases& leases;
    const LeaseCounts& lease_counts;
    MonitorNews& news;
    std::function<SymptomList(ClusterStatus&)> watched;                  // HealthWatch::add_to()
    std::function<Result<void>(std::vector<HealthFinding>&)> add_times;  // of FindingBook
  };
  HeadReports(const Leadership& head, std::optional<Reign>& reign, const World& world)
      : head_(head), reign_(reign), world_(world) {}

  void on(const Envelope& envelope, const GetSpace& request);
  void on(const Envelope& envelope, const ListAgents& request);
  void on(const Envelope& envelope, const GetCounts& request);
  Result<ClusterStatus> status(Rows& rows, const GetStatus& request, const Requester& who);
  Result<Packing> packing(Rows& rows, const GetPacking& request, const Requester& who);
  Result<RoomReply> room(Rows& rows, const GetRoom& request, const Requester& who);

  void heard_agent(const Envelope& heartbeat) { agents_.heard(heartbeat, head_.bus.now()); }
  void heard_counts(const Envelope& counts) { counts_.heard(counts, head_.bus.now()); }
  // By head, since its start: the answers to requests that any user may send.
  std::map<std::string, uint64_t> requests_about_files();
  // Tells of disks that fill and clocks that are wrong.
  void watch_ailments();

 private:
  void list_nodes(ClusterStatus& status);
  void tell_tolerance(ClusterStatus& status) const;
  SymptomList symptoms_of_machines(const ClusterStatus& status) const;
  Result<void> tell_health(Rows& rows, ClusterStatus& status);

  const Leadership& head_;
  std::optional<Reign>& reign_;
  const World world_;
  Agents agents_;
  HeardCounts counts_;
};

}  // namespace dfs
