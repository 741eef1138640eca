// The cluster map as the monitor keeps it in memory, loaded from the rows whenever they change.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>
#include <vector>

#include "actors/monitor/rows/machine_rows.h"
#include "actors/monitor/rows/recovery_rows.h"
#include "actors/monitor/rows/rows.h"
#include "messages/cluster.h"
#include "messages/namespace.h"

namespace dfs {

class ClusterView {
 public:
  ClusterView() = default;
  explicit ClusterView(ClusterMap map);
  // Reads the rows. An empty view when there is no cluster yet.
  static Result<ClusterView> load(Rows& rows);

  // The row of a group that the map has changed.
  void set_group(GroupId id, const GroupRow& row);

  const ClusterMap& map() const { return map_; }
  bool exists() const { return !map_.cluster.empty(); }
  uint32_t voters() const { return voters_; }  // of the heads
  uint32_t level() const { return level_; }    // HeadsRow::level
  Recovery recovery() const { return recovery_; }
  bool rebuilding() const { return recovery_ != Recovery::none; }
  uint64_t incarnation() const { return incarnation_; }
  Authentication authentication() const { return authentication_; }
  bool new_users() const { return new_users_; }  // ClusterRow::new_users
  // The secret of ClusterRow.
  const std::string& grant_key() const { return grant_key_; }
  int64_t grant_step_ms() const { return grant_step_ms_; }  // of that change; 0: none goes on
  const NodeView* node(NodeId id) const;
  const NodeView* node_of_uuid(const std::string& uuid) const;
  const GroupView* group(GroupId id) const;
  // All slots of the band of a group. A group with copies is a band of one slot.
  std::span<const GroupView> band_of(const GroupView& group) const;
  const PoolView& pool(PoolId id) const;  // the default one when there is none of that number
  const PoolView& pool_of(const GroupView& group) const { return pool(group.pool); }
  const PoolView* pool_named(const std::string& name) const;
  const PoolView& pool_or_default(const std::string& name) const;
  bool is_up(NodeId id) const;
  // Whether all heads, and all nodes that are up, serve coded blocks to a client without codes.
  bool serves_whole_blocks() const { return level_ >= kServersLevel && !has_old_nodes_; }
  // Whether all heads and nodes know frames. A node that is down counts, because it may return.
  bool serves_frames() const { return level_ >= kFencingLevel && nodes_know_frames_; }
  // All a client needs to reach a group, or the band that begins there; nodes in `shun` are not
  // flagged up.
  GroupRoute route(GroupId id, const std::vector<NodeId>& shun = {}) const;

  bool may_be_head(NodeId id) const { return invited_heads_.contains(id); }  // by its invitation
  const std::map<NodeId, ServerRow>& servers() const { return servers_; }
  ServerRow server(NodeId id) const;      // an empty row if there is none
  NodeId server_of(MemberId head) const;  // 0: no server is known to run it
  // Null if no machine is in maintenance at that time.
  const MaintenanceRow* maintenance(int64_t now_ms) const;
  bool is_maintained(NodeId id, int64_t now_ms) const;

 private:
  Result<void> load_machines(Rows& rows);
  void end_retirement(const GroupView& group);

  ClusterMap map_;
  uint32_t voters_ = 1;
  uint32_t level_ = 0;
  bool has_old_nodes_ = false;
  bool nodes_know_frames_ = true;
  Recovery recovery_ = Recovery::none;
  uint64_t incarnation_ = 0;
  bool new_users_ = false;
  Authentication authentication_ = Authentication::off;
  std::string grant_key_;
  int64_t grant_step_ms_ = 0;
  std::unordered_map<NodeId, size_t> nodes_;  // index into map_.nodes
  std::set<NodeId> invited_heads_;
  std::map<NodeId, ServerRow> servers_;
  MaintenanceRow maintenance_;
};

}  // namespace dfs
