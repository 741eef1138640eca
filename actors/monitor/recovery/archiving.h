// What the leader does so that its cluster survives the loss of all heads: it keeps the archive,
// tells the nodes how far the log has come, and finds out whether its own data is an old copy.
#pragma once

#include <memory>
#include <set>

#include "actors/archive/backups.h"
#include "actors/archive/checker.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/replica/service.h"

namespace dfs {

class Archiving {
 public:
  // All of it outlives the Archiving.
  struct World {
    Bus& bus;
    Disk& disk;
    Calls& calls;
    Replica& replica;
    Service& service;
    const ClusterView& cluster;
    const MonitorSettings& settings;
    const Identity& identity;
    archive::Machinery machinery;
    bool just_started;  // this head; so its disk may have been replaced
  };
  explicit Archiving(World world);  // when the head begins to lead
  ~Archiving() { world_.bus.cancel(timer_); }
  Archiving(const Archiving&) = delete;
  Archiving& operator=(const Archiving&) = delete;

  void begin_work();  // when the cluster takes changes
  void on(const NodeReport& report);
  void members_changed();
  bool is_outdated() const { return behind_ || world_.cluster.recovery() == Recovery::outdated; }
  // After a start, the leader waits a moment for the word of a node.
  bool awaits_nodes() const { return world_.bus.now() < awaits_until_; }

  // Calls `go` when a node may delete blocks for a reason that the table has now.
  void when_deletable(std::function<void(Result<void>)> go);
  // Whether the archive allows the removal of that node now.
  Result<void> check_can_spare(NodeId node);
  Result<Answer<ReadBackup>> read_backup(const ReadBackup& request);
  Result<ArchiveCheck> check(const CheckArchive& request);

  ArchiveStatus status() const { return archiver_ ? archiver_->status() : ArchiveStatus(); }
  std::string ailment() const { return archiver_ ? archiver_->ailment() : std::string(); }
  size_t nodes_with_archive() const { return holders_.size(); }

 private:
  HeadsMark mark() const;
  void publish_mark();
  void call_absent_servers();
  template <Message M>
  void propose(const M& command);

  const World world_;
  const archive::Tools tools_;
  const uint64_t reign_;
  const LogIndex since_;
  Instant awaits_until_ = Instant::min();
  Instant proposes_again_ = Instant::min();
  Instant calls_again_ = Instant::min();
  bool behind_ = false;
  std::set<NodeId> holders_;
  Bus::TimerId timer_ = 0;
  archive::Backups backups_;
  std::unique_ptr<archive::Archiver> archiver_;
  std::unique_ptr<archive::Checker> checker_;
};

}  // namespace dfs
