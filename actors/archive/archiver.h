// The part of the leading head that keeps the archive. It runs a Keeper for each chosen node, and
// says when a deletion may go ahead.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>

#include "actors/archive/keeper.h"
#include "messages/cluster.h"

namespace dfs::archive {

class Archiver {
 public:
  // All references outlive the archiver. `map` always shows the present map.
  Archiver(const Tools& tools, const Settings& settings, Replica& replica, Calls& calls,
           const ClusterMap& map, std::function<HeadsMark()> mark);
  ~Archiver();
  Archiver(const Archiver&) = delete;
  Archiver& operator=(const Archiver&) = delete;

  // The rule for deletions. Calls `go` when each working copy has the entries that are applied now,
  // or when the archive is older than the patience. Error: `busy`.
  void when_archived(std::function<void(Result<void>)> go);
  // The rule for the removal of a node, whose copy may be the only current one. Another copy must
  // have the reason for each deletion, unless all others have failed for the patience. Error:
  // `busy`.
  Result<void> check_can_spare(NodeId node);

  ArchiveStatus status() const;
  std::string ailment() const;  // for the health of the cluster; empty: none
  std::vector<NodeArchive> copies() const;
  LogIndex index_of(NodeId node) const;  // its copy has the entries up to this one
  void distrust(NodeId node);
  // That node has files of the archive. They are removed if it is no keeper.
  void note_holder(NodeId node) { holders_.insert(node); }

 private:
  struct Waiter {
    LogIndex index;
    Instant until;
    std::function<void(Result<void>)> go;
  };

  void tick();
  void appoint();
  void release();
  bool has_everywhere(LogIndex index) const;
  Duration age() const;
  const NodeView* view_of(NodeId node) const;
  Task<void> clear_former(NodeArchive node);

  Bus& bus_;
  Calls& calls_;
  const ClusterMap& map_;
  Duty duty_;
  Instant current_at_;     // of the best copy
  size_t wanted_ = 0;      // copies
  LogIndex released_ = 0;  // nodes may have deleted blocks for the entries up to this one
  std::map<NodeId, Instant> avoided_until_;
  std::set<NodeId> holders_;
  std::deque<Waiter> waiting_;
  Bus::TimerId timer_ = 0;
  std::map<NodeId, Keeper> keepers_;
  TaskScope clearing_;
};

}  // namespace dfs::archive
