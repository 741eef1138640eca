// What an administrator asks for: nodes, pools, and work in the background.
#include <algorithm>

#include "actors/client/operations/client_state.h"
#include "actors/client/transfers/node_health.h"

namespace dfs {

Task<Result<TaskList>> Client::tasks() {
  return state_->ask(ListTasks{});
}

Task<Result<TaskList>> Client::tasks_and_idle_jobs() {
  return state_->ask(ListTasks{.idle = true});
}

Task<Result<ControlTaskReply>> Client::control_task(ControlTask request) {
  return state_->ask(std::move(request));
}

Task<Result<ChangeNodeReply>> Client::change_node(NodeId node, NodeAction action) {
  ChangeNode request;
  request.node = node;
  request.action = action;
  return state_->ask(std::move(request));
}

Task<Result<ChangeNodeReply>> Client::change_node(ChangeNode request) {
  return state_->ask(std::move(request));
}

Task<Result<SetPoolReply>> Client::set_pool(SetPool request) {
  if (request.code.is_set()) {
    // An older head would ignore the code, and make a pool with copies.
    DFS_AWAIT_VALUE(const ClusterStatus cluster, state_->ask(GetStatus()));
    for (const HeadStatus& head : cluster.heads.heads) {
      if (head.head != cluster.heads.leader || head.level >= kCodesLevel) continue;
      co_return Error{Code::unsupported, "a code needs newer heads; upgrade all heads first"};
    }
  }
  if (request.names_class() && request.invalid() == nullptr) {
    // Older heads would ignore the class. Their map has none.
    DFS_AWAIT_VALUE(const ClusterMap known, map());
    if (std::ranges::all_of(known.nodes,
                            [](const NodeView& node) { return node.classes.empty(); })) {
      co_return Error{Code::unsupported,
                      "no storage node has a class of disks; start nodes, or upgrade all heads "
                      "and the nodes"};
    }
  }
  co_return DFS_AWAIT(state_->ask(std::move(request)));
}

Task<Result<RotatePoolKeyReply>> Client::rotate_pool_key(std::string pool) {
  RotatePoolKey request;
  request.pool = std::move(pool);
  return state_->ask(std::move(request));
}

Task<Result<PoolKeyList>> Client::export_pool_keys(std::string pool) {
  return state_->ask(ExportPoolKeys{std::move(pool)});
}

Task<Result<ImportPoolKeysReply>> Client::import_pool_keys(std::vector<PoolKeyView> keys) {
  ImportPoolKeys request;
  request.keys = std::move(keys);
  return state_->ask(std::move(request));
}

Task<Result<SetAttributesReply>> Client::set_attributes(SetAttributes request, Links links) {
  return state_->ask_there(std::move(request), links);
}

Task<Result<CreateSnapshotReply>> Client::create_snapshot(std::string name, std::string path) {
  return state_->ask_there(CreateSnapshot{std::move(name), std::move(path)});
}

Task<Result<DeleteSnapshotReply>> Client::delete_snapshot(std::string name) {
  return state_->ask(DeleteSnapshot{std::move(name)});
}

Task<Result<SnapshotList>> Client::snapshots(LogIndex after) {
  return state_->ask(ListSnapshots{after});
}

Task<Result<SetQuotaReply>> Client::set_quota(SetQuota request) {
  return state_->ask_there(std::move(request));
}

Task<Result<QuotaList>> Client::quotas(ListQuotas request) {
  return state_->ask_there(std::move(request));
}

Task<Result<AgentList>> Client::agents() {
  return state_->ask(ListAgents{});
}

Task<Result<CreateNodeReply>> Client::create_node(std::string host, CreateNode request) {
  CallOptions options;
  options.deadline = state_->settings.deadline;
  options.trace = state_->bus.random();
  DFS_AWAIT_VALUE(
      Answer<CreateNode> answer,
      state_->calls.ask<CreateNode>(kAgentService + host, std::move(request), std::move(options)));
  co_return std::move(answer.message);
}

Task<Result<AddJoinTokenReply>> Client::add_join_token(AddJoinToken request) {
  return state_->ask(std::move(request));
}

Task<Result<SetJoinRuleReply>> Client::set_join_rule(JoinRule rule) {
  return state_->ask(SetJoinRule{rule});
}

Task<Result<JoinTokenList>> Client::join_tokens() {
  return state_->ask(ListJoinTokens{});
}

Task<Result<ScrubStatus>> Client::control_scrub(NodeView node, ScrubAction action) {
  DFS_AWAIT_OK(state_->take_pass());
  CallOptions options;
  options.deadline = state_->settings.deadline;
  DFS_AWAIT_VALUE(Answer<ControlScrub> answer,
                  state_->calls.call<ControlScrub>(node.endpoint, storage_address(node.node),
                                                   ControlScrub{action}, std::move(options)));
  co_return std::move(answer.message);
}

Task<Result<DigestList>> Client::digests(NodeView node, GetDigests request, Duration deadline) {
  DFS_AWAIT_OK(state_->take_pass());
  CallOptions options;
  options.deadline = deadline;
  DFS_AWAIT_VALUE(Answer<GetDigests> answer,
                  state_->calls.call<GetDigests>(node.endpoint, storage_address(node.node),
                                                 std::move(request), std::move(options)));
  co_return std::move(answer.message);
}

Task<Result<NodeDisks>> Client::control_disk(NodeView node, ControlDisk request) {
  DFS_AWAIT_OK(state_->take_pass());
  CallOptions options;
  options.deadline = state_->settings.deadline;
  DFS_AWAIT_VALUE(Answer<ControlDisk> answer,
                  state_->calls.call<ControlDisk>(node.endpoint, storage_address(node.node),
                                                  std::move(request), std::move(options)));
  co_return std::move(answer.message);
}

}  // namespace dfs
