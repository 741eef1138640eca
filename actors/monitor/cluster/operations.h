// What changes heads, nodes, groups, pools and tasks, and the questions about them.
#pragma once

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/cluster/maintenance.h"
#include "messages/raft.h"
#include "messages/tasks.h"

namespace dfs {

// Operations of clients.
Result<SetPoolReply> set_pool(VersionedRows& rows, const SetPool& asked);
Result<AddJoinTokenReply> add_join_token(VersionedRows& rows, const AddJoinToken& request);
Result<JoinTokenRemoved> remove_join_token(VersionedRows& rows, const RemoveJoinToken& request);
Result<SetJoinRuleReply> set_join_rule(VersionedRows& rows, const SetJoinRule& request);
Result<ControlTaskReply> control_task(VersionedRows& rows, const ControlTask& request);

// Operations of the leader.
Result<Done> create_cluster(VersionedRows& rows, const CreateCluster& request);
Result<JoinReply> register_node(VersionedRows& rows, const RegisterNode& request);
Result<Done> set_node_state(VersionedRows& rows, const SetNodeState& request);
Result<Done> set_classes(VersionedRows& rows, const SetClasses& request);
Result<Done> grow_pool(VersionedRows& rows, const GrowPool& command);
Result<Done> set_groups(VersionedRows& rows, const SetGroups& request);
Result<Done> move_groups(VersionedRows& rows, const MoveGroups& request);
Result<Done> set_filled(VersionedRows& rows, const SetFilled& request);
Result<Done> set_lacking(VersionedRows& rows, const SetLacking& request);
Result<ChangeNodeReply> set_standing(VersionedRows& rows, const SetStanding& request);
Result<Done> set_task(VersionedRows& rows, const SetTask& request);
Result<Done> set_server_head(VersionedRows& rows, const SetServerHead& command);
Result<MaintenanceReply> set_maintenance(VersionedRows& rows, const SetMaintenance& command);
Result<Done> note_denied(VersionedRows& rows, const NoteDenied& request);
Result<Done> note_keys_given(VersionedRows& rows, const NoteKeysGiven& request);

// Operations of the log itself.
Result<Done> become_leader(VersionedRows& rows, const BecomeLeader& request);
Result<Done> change_members(VersionedRows& rows, const ChangeMembers& request);

// Questions.

// What a removal of the node would be refused for, and which groups would lose something with it.
Result<ChangeNodeReply> try_removal(Rows& rows, NodeId node);
// `conflict` if a machine is in maintenance that has none of these nodes.
Result<void> check_no_other_maintenance(const ClusterView& cluster, int64_t now_ms,
                                        const std::vector<NodeId>& nodes);
// The tokens that can still be used at that time.
Result<JoinTokenList> unspent_join_tokens(Rows& rows, int64_t now_ms);
// `denied` with the reason (agents.h), unless the token with this hash is an invitation that has
// not ended. For a machine that `joins`, it must have a use left too.
Result<void> check_invitation(Rows& rows, const std::string& hash, bool joins, int64_t now_ms);

// Changes that several operations share.

struct NodeAdmission {
  std::string by = {};  // who made the token; empty: the node needed none
  Welcome welcome = Welcome::node;
};
// Whether a node that nobody knows may join as `node`, and notes that its token was used. `denied`
// with the reason (agents.h) unless the rule or the token, whose hash this is, lets it in.
Result<NodeAdmission> let_in(VersionedRows& rows, JoinRule rule, const std::string& token,
                             NodeId node);
// Takes a node out for good; see ChangeNode for when that is refused.
Result<ChangeNodeReply> remove_node(VersionedRows& rows, const SetStanding& request);

}  // namespace dfs
